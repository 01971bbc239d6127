---
# Without its engine the node does not start, and the machine runs no task.
- name: Finish the upgrades of an interrupted patch
  when: waggle_node.patching and waggle_node.state == ''
  ansible.builtin.script: install upgrades
  failed_when: false  # the machine's turn tries again, and says why

- name: Install Docker and buildx where they are missing
  ansible.builtin.script: install engine
  register: engine
  changed_when: "'installed' in engine.stdout_lines"

# Members wait for their turn in upgrade.yml, unless they have no node that could run.
- name: Install the package
  when:
    - not waggle_node.current
    - not waggle_node.swarm or not waggle_node.installed or (waggle_node.upgrading and not waggle_node.running)
  ansible.builtin.script: install {{ cache }}/waggle.deb
  environment: {WAGGLE_PREPARE: later}

- name: Start the node
  ansible.builtin.import_tasks: start.yml

- name: Find the login user
  become: false
  ansible.builtin.setup:
    gather_subset: ["!all", "!min", env, user]

- name: Let the login user use the node
  when: ansible_facts.user_id != 'root'
  ansible.builtin.user: {name: "{{ ansible_facts.user_id }}", groups: docker, append: true}

# Unlike a variable in a profile, a context also holds for DOCKER_HOST=ssh://.
- name: Point docker at the node
  loop: "{{ ['root', ansible_facts.user_id] | unique }}"
  ansible.builtin.command:
    cmd: runuser -u {{ item | quote }} -- env -u DOCKER_HOST sh -e
    stdin: |
      host=unix://{{ waggle_node.socket }}
      if docker context inspect | grep -qF "$host"; then exit; fi
      docker context update waggle --docker "host=$host" || docker context create waggle --docker "host=$host"
      docker context use waggle
  register: context
  changed_when: context.stdout != ''
