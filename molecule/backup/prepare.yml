---
- name: Prepare the nodes
  ansible.builtin.import_playbook: ../../playbooks/base.yml

- name: Start to install the S3 store
  hosts: s3
  gather_facts: false
  become: true
  tasks:
    - name: Copy the installation files
      ansible.builtin.copy:
        src: store/
        dest: /srv/store/
        mode: '0640'
        directory_mode: '0750'

    - name: Start the installation in the background
      ansible.builtin.command:
        argv: [sh, /srv/store/make.sh, backup, bak2, backups]
        stdin: "{{ lookup('cluster.core.secret', 'store_key') }}"
      async: 600
      poll: 0
      no_log: true
      register: s3_store
      changed_when: true # it installs the store

- name: Set up certificates
  ansible.builtin.import_playbook: ../../playbooks/certificates.yml

- name: Set up databases
  ansible.builtin.import_playbook: ../../playbooks/database.yml

- name: Set up the backup sources
  hosts: backup_source
  gather_facts: true
  become: true
  roles:
    - role: backup_source

- name: Finish the S3 store
  hosts: s3
  gather_facts: false
  become: true
  tasks:
    - name: Wait until the store is ready
      ansible.builtin.async_status:
        jid: "{{ s3_store['ansible_job_id'] }}"
      register: s3_made
      until: s3_made is finished
      retries: 300
      delay: 2

- name: Set up a standby
  hosts: standby
  gather_facts: true
  become: true
  roles:
    - role: standby
