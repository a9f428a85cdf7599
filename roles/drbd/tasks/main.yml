---
- name: Install DRBD
  cluster.core.packages:
    name: >-
      {{ lookup('cluster.core.platform', 'packages', 'drbd',
                *(drbd_resources | map(attribute='filesystem') | map('regex_replace', '^', 'drbd/'))) }}

- name: Compare the running resources with the new configuration
  cluster.core.run_program:
    source: "{{ __drbd_source }}"
    arguments: [check, "{{ drbd_resources | to_json }}"]
  register: __drbd_checked

- name: Write the configuration, the handler and the program
  cluster.core.managed_files:
    files: "{{ __drbd_files + lookup('cluster.core.program', 'drbd.main', path=__drbd_program) }}"

- name: Prepare the disks, and apply the configuration
  cluster.core.run_program:
    source: "{{ __drbd_source }}"
    arguments: ["{{ 'look' if ansible_check_mode else 'attach' }}", "{{ __drbd_active }}"]
    output_as_report: true

- name: Make the file systems of new resources
  cluster.core.run_program:
    source: "{{ __drbd_source }}"
    arguments: [format, "{{ __drbd_active }}"]
    output_as_report: true
  throttle: 1 # the first node makes a file system, and the second finds that it exists
  when: not ansible_check_mode
