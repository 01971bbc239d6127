---
# The module for systemd takes a node that is starting, or fails again and again, for started.
- name: Start the node  # noqa: command-instead-of-module
  ansible.builtin.shell: |
    systemctl -q is-active waggle && systemctl -q is-enabled waggle && exit
    systemctl enable --now waggle && systemctl is-active waggle || { journalctl -u waggle -o cat -n 10 >&2; exit 1; }
  register: start
  changed_when: start.stdout != ''
