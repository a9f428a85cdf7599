---
# Name of this node, and the domain of the cluster it belongs to.
base_hostname: "{{ inventory_hostname_short }}"
base_domain: lab.internal
# All nodes and virtual addresses, for example [{address: 10.0.0.11, names: [db1.lab.internal, db1]}].
base_hosts: []
# Packages to install in one transaction. Their services do not start before they are configured.
base_packages: []
# Additional package repositories. meta/argument_specs.yml describes their fields.
base_repositories: []
# Names of repositories that other roles manage. This role does not remove them.
base_repositories_of_roles: []
# Whether packages come only from the bundle that `cluster up` has copied to the node.
base_bundle: false
# Kernel settings, for example {net.ipv4.ip_nonlocal_bind: 1}.
base_sysctl: {}
# Time zone and default locale, such as Etc/UTC and C.UTF-8. If empty, the node keeps its own.
base_timezone: ""
base_locale: ""
# Units that the node needs. The role stops other units that `cluster` has set up. If the list is empty, no unit is stopped.
base_units: []
# Whether the node has the settings of an application. If not, the role deletes those that it finds.
base_has_applications: false
# The role has a built-in list of units that it stops if they are not in base_units. These units are added to that list.
base_removable_units: []
# The administrator's account, and public keys to add to it. The account has sudo privileges, and Ansible also logs in
# with it. Existing keys are kept.
base_admin_user: admin
base_admin_keys: []
# Free space in MB that each disk must have. base_install_mb applies if packages must be installed, and base_spare_mb otherwise.
base_install_mb: 500
base_spare_mb: 100
# Maximum difference from the control machine's clock, in seconds. A larger difference can make certificates appear invalid.
base_clock_tolerance: 300
