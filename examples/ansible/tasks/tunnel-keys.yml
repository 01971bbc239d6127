---
- name: Read the certificates for the tunnel
  when: tunnel is defined and not tunnel_off
  delegate_to: localhost
  run_once: true  # noqa: run-once[task]
  vars: {on_laptop: true, ansible_become: false}
  ansible.builtin.command:
    argv: "{{ ['sh', playbook_dir ~ '/files/tunnel-keys'] + (tunnel | string).split(',') | map('expanduser') | map('realpath') | list }}"
  register: tunnel_asked
  changed_when: false
