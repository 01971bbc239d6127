---
- name: Set up the managers' backups
  when: waggle_node.role == 'manager'
  vars:
    found: "{{ ansible_play_hosts | map('extract', hostvars, 'passphrase') | map(attribute='stdout', default='') | select | unique }}"
    saved: "{{ swarm_key_dir }}/backup-passphrase"
  block:
    - name: Read the backups' passphrase
      ansible.builtin.shell: "[ ! -e {{ passphrase_file }} ] || head -n 1 {{ passphrase_file }}"
      register: passphrase
      changed_when: false
      no_log: true

    # The laptop has it before any backup needs it.
    - name: Keep the passphrase
      ansible.builtin.import_tasks: keep.yml
      vars:
        file: backup-passphrase
        secrets: "{{ found if found or saved is file else [lookup('ansible.builtin.password', '/dev/null length=32 chars=ascii_letters,digits')] }}"

    - name: Give the manager the passphrase
      when: passphrase.stdout == ''
      ansible.builtin.copy: {src: "{{ saved }}", dest: "{{ passphrase_file }}", mode: "0600"}
      diff: false
      no_log: true

    - name: Turn the backup timer on
      ansible.builtin.systemd: {name: waggle-backup.timer, state: started, enabled: true}
