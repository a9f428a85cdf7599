---
# The operators, for example [{name: alice, role: admin, keys: ["ssh-ed25519 AAAA..."], principal: operator-alice}].
# The accounts of operators who are no longer listed are locked.
access_operators: []
# The cluster's services on this node, each with the command that checks its configuration. For example:
# [{name: nginx, check: [nginx, -t, -q]}]
access_services: []
