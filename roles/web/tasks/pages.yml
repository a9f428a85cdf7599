---
- name: Copy the pages, and remove those that were deleted
  cluster.core.pages:
    name: "{{ item['name'] }}"
    source: "{{ item['site'] }}"
  loop: "{{ __web_local_sites | rejectattr('root', 'defined') | list }}"
  loop_control:
    label: "{{ item['name'] }}"
