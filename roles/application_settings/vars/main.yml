---
__application_settings_folder: /etc/cluster/applications
__application_settings_users: "{{ application_settings_list | map(attribute='user') | unique | list }}"
__application_settings_units: "{{ application_settings_list | map(attribute='restart') | flatten | unique | list }}"
