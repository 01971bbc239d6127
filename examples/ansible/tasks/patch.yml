---
# One machine's turn. The file `patching` has what was well before it, until that is well again.
- name: Check what would stop
  when: waggle_needs.any
  vars:
    fresh: "{{ waggle_turns | map('extract', hostvars) | rejectattr('waggle_interrupted') | map(attribute='waggle_node.id') }}"
    foreseen: "{{ forecast.stdout | from_json }}"
  block:
    # The first new turn asks for all. Before it, an interrupted one may have its machine drained, which would distort the answers.
    - name: Foresee the drains
      delegate_to: "{{ desk.host }}"
      ansible.builtin.command: "{{ turn }} forecast {{ fresh | join(' ') if fresh[:1] == [waggle_node.id] else waggle_node.id }}"
      register: forecast
      changed_when: false

    - name: Say what stops or pauses
      ansible.builtin.debug:
        msg: "{{ foreseen.stops + foreseen.pauses or 'No site or service stops.' }}"

    - name: Refuse to risk data or the quorum
      ansible.builtin.assert:
        that: foreseen.refusals == []
        fail_msg: "{{ foreseen.refusals }}"
        quiet: true

    - name: Require consent to what stops
      ansible.builtin.assert:
        that: foreseen.stops == [] or downtime | default(false) | bool
        fail_msg: The sites and services above would stop while their machine is patched. To accept that, add -e downtime=true.
        quiet: true

- name: Note what is well
  when: not waggle_node.patching
  vars:
    notes: "{{ waggle_turns | map('extract', hostvars) | selectattr('waggle_well', 'defined') | map(attribute='waggle_well') }}"
  block:
    - name: Ask the swarm what is well
      delegate_to: "{{ desk.host }}"
      ansible.builtin.command:
        cmd: "{{ turn }} note {{ waggle_node.id }}"
        stdin: "{{ (notes[-1] if notes else {}) | to_json }}\n"
      register: noted
      changed_when: false

    - name: Ask the doctor
      ansible.builtin.command: waggle doctor
      register: examined
      changed_when: false
      failed_when: false

    - name: Write the note
      ansible.builtin.copy:
        content: "{{ noted.stdout | from_json | combine({'doctor': examined.rc == 0}) | to_json }}\n"
        dest: "{{ cache }}/patching"
        mode: "0600"

- name: Read the note, and put it on the disk
  ansible.builtin.shell: sync {{ cache }}/patching {{ cache }} && cat {{ cache }}/patching
  register: note
  changed_when: false

- name: Keep the note
  ansible.builtin.set_fact:
    waggle_well: "{{ note.stdout | from_json }}"

- name: Say what was not well before
  when: waggle_well.ailing | length > 0
  ansible.builtin.debug:
    msg: "{{ waggle_well.ailing }}"

# If the drain or apt fails, the node first gets its tasks back. The run fails below.
- name: Drain the node
  when: waggle_needs.any
  delegate_to: "{{ desk.host }}"
  ansible.builtin.command: "{{ turn }} drain {{ waggle_node.id }}"
  register: drain
  changed_when: true
  failed_when: false

- name: Upgrade the packages
  when: drain.rc | default(1) == 0
  ansible.builtin.script: install upgrades
  register: upgrades
  ignore_errors: true

- name: Reboot if needed
  when: upgrades.rc | default(1) == 0
  block:
    - name: Find out whether a reboot is due
      ansible.builtin.script: needs
      register: left
      changed_when: false

    - name: Reboot
      when: (left.stdout_lines | last | from_json).reboot | length > 0
      ansible.builtin.reboot:
        msg: Waggle's playbook reboots this machine.
        reboot_timeout: "{{ patch_seconds }}"

- name: Require that the node has started
  ansible.builtin.import_tasks: start.yml

- name: Unlock
  ansible.builtin.import_tasks: unlock.yml

- name: Wait for the node
  ansible.builtin.import_tasks: wait.yml

- name: Let the node take tasks again
  delegate_to: "{{ desk.host }}"
  ansible.builtin.command: "{{ turn }} open {{ waggle_node.id }}"
  register: opened
  changed_when: opened.stdout == 'true'

- name: Wait until all that was well is well again
  delegate_to: "{{ desk.host }}"
  ansible.builtin.command:
    cmd: "{{ turn }} well {{ waggle_node.id }}"
    stdin: "{{ waggle_well | to_json }}\n"
  register: well
  changed_when: false
  failed_when: false

- name: Stop at what is worse than before
  ansible.builtin.assert:
    that: well.rc == 0
    fail_msg: >-
      {{ well.stderr_lines
         + ['This was well before, so no other machine is patched. Mend it, and repeat the command. To go on without it, first delete '
            ~ cache ~ '/patching on this machine.'] }}
    quiet: true

- name: Pause the node again if it was paused
  delegate_to: "{{ desk.host }}"
  ansible.builtin.command: "{{ turn }} close {{ waggle_node.id }}"
  register: closed
  changed_when: closed.stdout == 'true'

- name: Run the doctor if it had found nothing
  when: waggle_well.doctor
  ansible.builtin.import_tasks: doctor.yml

- name: Note that the turn has ended
  ansible.builtin.file: {path: "{{ cache }}/patching", state: absent}

- name: Stop at a drain that has not ended
  ansible.builtin.assert:
    that: drain is skipped or drain.rc | default(1) == 0
    fail_msg: >-
      {{ drain.stderr_lines | default([])
         + ['This machine was not patched, and has its tasks back. For a long job or a slow drain, raise patch_timeout.'] }}
    quiet: true

- name: Stop at a failed upgrade
  ansible.builtin.assert:
    that: upgrades is not failed
    fail_msg: This machine was not rebooted, and has its tasks back. Mend what apt has named above, and repeat the command.
    quiet: true
