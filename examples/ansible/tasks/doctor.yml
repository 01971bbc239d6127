---
# Nodes that have just started need a moment to find each other.
- name: Run the doctor
  ansible.builtin.command: waggle doctor {{ doctor_options | default('') }}
  register: doctor
  until: doctor.rc == 0
  retries: 3
  changed_when: false
  failed_when: false

- name: Show what the doctor has found
  when: doctor.rc != 0 or 'WARN' in doctor.stdout
  ansible.builtin.debug:
    msg: "{{ doctor.stdout | regex_findall('(?m)^(?:FAIL|WARN).*(?:\\n .*)*') | map('split', '\n') | flatten + doctor.stderr_lines }}"
  failed_when: doctor.rc != 0
