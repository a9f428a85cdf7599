---
# The database engine: mariadb or mysql.
backup_source_engine: mariadb
backup_source_address: "{{ ansible_facts['default_ipv4']['address'] }}"
backup_source_port: 9201
# Port of the node's health check (role doorbell).
backup_source_doorbell: 9200
# The backup nodes that may download copies, identified by the names in their certificates.
backup_source_askers: []
# The directory with the node's certificate and key, and the path of the CA certificate. The role `certificates` creates both.
backup_source_certificate: /etc/cluster/certificates/backup
backup_source_authority: /etc/cluster/certificates/ca.pem
