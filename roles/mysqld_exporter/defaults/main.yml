---
mysqld_exporter_address: "{{ ansible_facts['default_ipv4']['address'] }}"
mysqld_exporter_port: 9104
# Directory with the node's certificate and key, and the CA certificate. The role `certificates` creates both.
mysqld_exporter_certificate: /etc/cluster/certificates/monitoring
mysqld_exporter_authority: /etc/cluster/certificates/ca.pem
# Name of both the system account and the database account of the exporter. The Ansible role that runs the database creates the
# database account.
mysqld_exporter_account: prometheus
# Whether to collect MariaDB's replication status.
mysqld_exporter_replicates: false
