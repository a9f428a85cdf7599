---
# Tests several roles in one lab. `make test` runs this scenario instead of the scenarios that side_effect.yml imports.
ansible:
  playbooks:
    create: ../logs/create.yml
    prepare: ../logs/prepare.yml
    converge: converge.yml

verifier:
  directory: ../../tests/testinfra/redis
  additional_files_or_dirs:
    - ../logs/test_logs.py
    - ../memcached/test_memcached.py
    - ../etcd/test_etcd.py
    - ../zookeeper/test_zookeeper.py
    - ../glusterfs/test_glusterfs.py
    - ../share_mounts/test_share_mounts.py
    - ../nfs_ganesha/test_nfs_ganesha.py
