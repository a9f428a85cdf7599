---
ansible:
  playbooks:
    prepare: prepare.yml

verifier:
  additional_files_or_dirs: # these roles have no scenario of their own, so their tests run here
    - ../share_mounts/test_share_mounts.py
    - ../nfs_ganesha/test_nfs_ganesha.py
