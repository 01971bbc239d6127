---
- name: Install the newer package
  when: not waggle_node.current
  block:
    - name: List the nodes
      ansible.builtin.import_tasks: nodes.yml

    # A single manager has no other way. Its tasks run on.
    - name: Refuse to lose the quorum
      when: waggle_node.role == 'manager'
      vars:
        voters: "{{ listed.json | selectattr('ManagerStatus', 'defined') }}"
        others: "{{ voters | rejectattr('ID', 'eq', waggle_node.id) | selectattr('ManagerStatus.Reachability', 'eq', 'reachable') }}"
      ansible.builtin.assert:
        that: voters | length == 1 or others | length * 2 > voters | length
        fail_msg: >-
          A restart of this node would cost the quorum: {{ others | length }} of {{ voters | length }} managers would be left.
          See "docker node ls". Bring the missing managers back or, if there are only two, demote one.
        quiet: true

    # After a failed upgrade the newer package may be the cure.
    - name: Run the doctor
      when: not waggle_node.upgrading
      ansible.builtin.import_tasks: doctor.yml

    - name: Take a backup
      when: inventory_hostname == waggle_queue | select('in', nodes | rejectattr('current') | map(attribute='host')) | first
      delegate_to: "{{ manager.host }}"
      ansible.builtin.systemd: {name: waggle-backup.service, state: restarted}

    - name: Note the upgrade, so that the next run finishes it first
      ansible.builtin.file: {path: "{{ cache }}/upgrading", state: touch, mode: "0644"}

    - name: Install the package, which takes some minutes and then restarts the node
      ansible.builtin.script: install {{ cache }}/waggle.deb

- name: Require that the node has started
  ansible.builtin.import_tasks: start.yml

- name: Unlock
  ansible.builtin.import_tasks: unlock.yml

- name: Wait for the node
  ansible.builtin.import_tasks: wait.yml

- name: Note that the node is back
  ansible.builtin.file: {path: "{{ cache }}/upgrading", state: absent}
