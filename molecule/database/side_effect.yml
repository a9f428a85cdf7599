---
- name: Test the role galera
  ansible.builtin.import_playbook: ../galera/side_effect.yml
  vars: {role_tested: galera}

- name: Test the role garbd
  ansible.builtin.import_playbook: ../garbd/side_effect.yml
  vars: {role_tested: garbd}

- name: Test the role doorbell
  ansible.builtin.import_playbook: ../doorbell/side_effect.yml
  vars: {role_tested: doorbell}

- name: Test the role backup_source
  ansible.builtin.import_playbook: ../backup_source/side_effect.yml
  vars: {role_tested: backup_source}

- name: Test the role backup_files
  ansible.builtin.import_playbook: ../backup_files/side_effect.yml
  vars: {role_tested: backup_files}

- name: Test the role mysqld_exporter
  ansible.builtin.import_playbook: ../mysqld_exporter/side_effect.yml
  vars: {role_tested: mysqld_exporter}

- name: Test the role grafana
  ansible.builtin.import_playbook: ../grafana/side_effect.yml
  vars: {role_tested: grafana}

- name: Test the role application_settings
  ansible.builtin.import_playbook: ../application_settings/side_effect.yml
  vars: {role_tested: application_settings}
