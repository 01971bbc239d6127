---
# Keeps the `secrets` in the laptop's `file`. A new one becomes the first line. Old ones stay, for old backups.
- name: Write to the laptop
  when: inventory_hostname == manager.host
  delegate_to: localhost
  vars: {on_laptop: true, ansible_become: false}
  block:
    - name: Make a directory on the laptop for the {{ file }}
      ansible.builtin.file: {path: "{{ swarm_key_dir }}", state: directory, mode: "0700"}

    - name: Save the {{ file }}
      loop: "{{ range(secrets | length) | list }}"
      ansible.builtin.lineinfile:
        path: "{{ swarm_key_dir }}/{{ file }}"
        line: "{{ secrets[item] }}"
        insertbefore: BOF
        create: true
        mode: "0600"
      diff: false
      no_log: true
