---
- name: List the nodes
  ansible.builtin.import_tasks: nodes.yml

# A lost manager counts against the quorum. Without --force a node with pinned data stays: giving that up is for a person.
- name: Remove the node that this machine replaces
  loop: >-
    {{ listed.json | rejectattr('Status.State', 'eq', 'ready') | selectattr('Status.Addr', 'defined')
       | selectattr('Status.Addr', 'in', waggle_addresses.own + [waggle_addresses.host])
       | map(attribute='ID') | reject('in', nodes | map(attribute='id')) }}
  when: waggle_node.state != 'pending'
  delegate_to: "{{ manager.host }}"
  throttle: 1
  ansible.builtin.shell: "{{ docker_of_manager }} node demote {{ item }} && {{ docker_of_manager }} node rm {{ item }}"
  register: removal
  until: removal.rc == 0 or 'pin' in removal.stderr
  changed_when: removal.rc == 0
  ignore_errors: true

- name: Join
  when: waggle_node.state == 'inactive'
  block:
    - name: Check the way to the managers
      ansible.builtin.import_tasks: doctor.yml
      vars:
        doctor_options: --peer {{ nodes | selectattr('has_leader') | map(attribute='address') | map('quote') | join(' --peer ') }}

    - name: Read the join token
      delegate_to: "{{ manager.host }}"
      ansible.builtin.command: "{{ docker_of_manager }} swarm join-token -q {{ 'worker' if 'workers' in group_names else 'manager' }}"
      register: token
      until: token.rc == 0
      changed_when: false
      no_log: true

    # Not with docker: every user can read a command line.
    - name: Join the swarm
      throttle: 1
      ansible.builtin.uri:
        url: http://localhost/swarm/join
        unix_socket: "{{ waggle_node.socket }}"
        use_proxy: false
        method: POST
        timeout: 120
        body_format: json
        body:
          JoinToken: "{{ token.stdout }}"
          RemoteAddrs: ["{{ manager.address }}"]
          AdvertiseAddr: "{{ waggle_addresses.advertise }}"
          ListenAddr: 0.0.0.0:2377
      register: joined
      changed_when: true
      failed_when: false
      no_log: true

    - name: Stop at a refused join
      when: joined.status != 200 and 'in the background' not in joined.json.message | default('')
      ansible.builtin.fail:
        msg: "{{ joined.json.message | default(joined.msg) }}"

- name: Wait for the new nodes
  when: waggle_node.state in ['inactive', 'pending'] and not waggle_node.upgrading
  ansible.builtin.import_tasks: wait.yml

- name: Survey the members
  ansible.builtin.import_tasks: survey.yml
