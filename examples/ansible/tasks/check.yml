---
- name: Check the command line
  ansible.builtin.assert:
    that:
      - package | default('') | expanduser | realpath is file
      - not ansible_check_mode
    fail_msg: "{{ '--check is not supported.' if ansible_check_mode else 'Name an existing file: -e package=waggle_VERSION_amd64.deb' }}"
    quiet: true

# Else a misspelt value would count as false, and the run would succeed without patching.
- name: Check the options for patching
  ansible.builtin.assert:
    that:
      - "[patch | default(false), downtime | default(false)] | map('string') | map('lower') | difference(switch_words) == []"
      - patch_seconds | int > 0
    fail_msg: Use patch=true, downtime=true, and a number of seconds for patch_timeout.
    quiet: true
  vars:
    switch_words: ["true", "false", "yes", "no", "on", "off"]

- name: Refuse to skip the patching in silence
  ansible.builtin.assert:
    that: not patch_on | bool or 'all' in ansible_run_tags
    fail_msg: With --tags no machine would be patched. Leave it out.
    quiet: true

# Else ssh waits for hours if a machine dies in a long task. Compressing the package again (-C) only takes time.
- name: Let ssh notice a lost machine
  ansible.builtin.set_fact:
    ansible_ssh_args: >-
      {{ ansible_ssh_args | default(lookup('ansible.builtin.config', 'ssh_args', plugin_type='connection', plugin_name='ssh')
         | regex_replace('^-C ', '')) }}
      -o ServerAliveInterval=20

- name: Install Python
  ansible.builtin.script: install python
  register: python
  changed_when: "'installed' in python.stdout_lines"

- name: Make a directory for the package
  ansible.builtin.file: {path: "{{ cache }}", state: directory, mode: "0755"}

- name: Copy the package to the machines
  ansible.builtin.copy:
    src: "{{ package | expanduser | realpath }}"
    dest: "{{ cache }}/waggle.deb"
    mode: "0644"

- name: Survey the machines
  ansible.builtin.import_tasks: survey.yml
