---
# The database engine: mariadb or mysql.
backup_source_engine: mariadb
backup_source_address: "{{ ansible_facts['default_ipv4']['address'] }}"
backup_source_port: 9201
# Port of the node's health check (role doorbell).
backup_source_doorbell: 9200
# Names in the certificates of backup nodes that may read copies.
backup_source_askers: []
# Directory with the node's certificate and key, and the CA certificate. Role certificates creates both.
backup_source_certificate: /etc/cluster/certificates/backup
backup_source_authority: /etc/cluster/certificates/ca.pem
