---
# Account for passwordless SSH between nodes. It logs in with certificates that only this cluster signs.
ssh_trust_user: admin
# Principal in the certificates of ssh_trust_user.
ssh_trust_principal: cluster-nodes
# Names and addresses of this node (for its host certificate), and of all nodes (whose host certificates are trusted).
ssh_trust_principals: ["{{ inventory_hostname }}"]
ssh_trust_host_patterns: "{{ ssh_trust_principals }}"
# Nodes whose SSH port is not 22, or whose account is not ssh_trust_user, for example {names: [db1], port: 2222, user: deploy}.
ssh_trust_destinations: []
# Addresses from which this node's user certificate is valid. If the list is empty, it is valid from any address.
ssh_trust_source_addresses: []
ssh_trust_certificate_days: 1826
# ID of this node's user certificate. The ID appears in the logs of other nodes.
ssh_trust_key_id: "{{ ssh_trust_user }} of {{ inventory_hostname }}"
# Addresses of all nodes. A login as ssh_trust_user is checked for revoked certificates only if it comes from one of these
# addresses. If the list is empty, logins from all addresses are checked.
ssh_trust_node_addresses: []
# Whether operators can log in. They are the members of the group cluster-operators, which the role `access` manages.
ssh_trust_operators: false
# Accounts that log in only with the keys in /etc/ssh/cluster_users, which the role `slurm` writes.
ssh_trust_users: []
# IDs of revoked certificates, and fingerprints (SHA256:...) of revoked keys.
ssh_trust_revoked: []
# Settings of the SSH server. A jump host needs TCP forwarding: 'local' or 'yes'.
ssh_trust_allow_tcp_forwarding: "no"
ssh_trust_permit_root_login: prohibit-password
ssh_trust_max_auth_tries: 0 # 0 keeps the machine's own limit
ssh_trust_max_startups: 50:30:200
# Whether /etc/issue.net, which the role `hardening` writes, is shown before a login.
ssh_trust_banner: false
