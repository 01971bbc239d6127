---
- name: List the nodes
  ansible.builtin.import_tasks: nodes.yml

- name: Find the turns that were interrupted
  vars:
    labels: "{{ listed.json | selectattr('ID', 'eq', waggle_node.id) | map(attribute='Spec.Labels', default={}) | first | default({}) }}"
  ansible.builtin.set_fact:
    waggle_interrupted: "{{ waggle_node.patching or 'waggle-ansible.availability' in labels }}"

- name: Warn of an interrupted patch
  when: waggle_interrupted and not patch_on
  ansible.builtin.debug:
    msg: The patch of this machine has not ended, so it may still be drained. Repeat this command with -e patch=true.

- name: Prepare the turns
  when: patch_on | bool
  block:
    # While the tasks still run here, so that they are away for less time.
    - name: Download the upgrades
      ansible.builtin.script: install download
      changed_when: false

    - name: Find the upgrades, and whether a reboot is due
      ansible.builtin.script: needs
      register: needs
      changed_when: false

    - name: Keep what the machine needs
      ansible.builtin.set_fact:
        waggle_needs: "{{ needs.stdout_lines | last | from_json }}"

    - name: Say what the machine needs
      ansible.builtin.debug:
        msg: >-
          {{ (['upgrade: ' ~ waggle_needs.packages | join(' ')] if waggle_needs.packages else [])
             + (['dpkg has not finished an installation'] if waggle_needs.unfinished else [])
             + waggle_needs.reboot | map('regex_replace', '^', 'reboot: ') | list
             + (['not upgraded, because they are held or would remove others: ' ~ waggle_needs.kept | join(' ')] if waggle_needs.kept else [])
             or 'nothing' }}

    - name: Copy the script for the turns
      when: waggle_node.role == 'manager'
      ansible.builtin.copy: {src: turn, dest: "{{ cache }}/turn", mode: "0644"}

    # The machine at which an earlier run stopped goes first.
    - name: List the machines to patch
      ansible.builtin.set_fact:
        waggle_turns: >-
          {{ (ansible_play_hosts | map('extract', hostvars) | selectattr('waggle_interrupted') | map(attribute='inventory_hostname') | list
              + ansible_play_hosts | map('extract', hostvars) | selectattr('waggle_needs.any') | map(attribute='inventory_hostname') | list) | unique }}
