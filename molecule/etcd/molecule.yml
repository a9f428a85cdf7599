---
ansible:
  playbooks:
    prepare: ../shared/certificates.yml
