---
# A manager that has missed a rotation needs an older key.
- name: Unlock the manager
  when: waggle_node.role == 'manager' and (swarm_key_dir ~ '/unlock-key') is file
  ansible.builtin.shell:
    cmd: |
      set -o pipefail
      [[ $({{ docker }} info) == *"Swarm: locked"* ]] || exit 0
      while read -r key; do
        if echo "$key" | {{ docker }} swarm unlock >/dev/null; then echo unlocked; break; fi
      done
    executable: /bin/bash
    stdin: "{{ lookup('ansible.builtin.file', swarm_key_dir ~ '/unlock-key') }}"
  register: unlock
  changed_when: unlock.stdout == 'unlocked'
  no_log: true
