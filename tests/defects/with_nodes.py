"""Deliberate bugs (defects) that are caught only by tests with running nodes."""

from tests.defects.defect import Defect

PLUGINS = "cluster_cli/collections/ansible_collections/cluster/core/plugins"

WITH_NODES = (
    Defect(
        "The SSH server accepts no passwords.",
        "roles/ssh_trust/templates/sshd_config.j2",
        "AuthenticationMethods publickey\n{{ '# ' if 'PasswordAuthentication' in own else '' }}"
        "PasswordAuthentication no",
        "PasswordAuthentication yes",
        "molecule/default",
        "test_server_accepts_certificates_and_no_passwords",
    ),
    Defect(
        "A read-only operator cannot change services.",
        "roles/access/templates/sudoers.j2",
        "{{ __access_observe }}\n",
        "{{ __access_observe }}, {{ __access_operate }}\n",
        "molecule/default",
        "test_operators_have_the_permissions_of_their_role",
    ),
    Defect(
        "The firewall drops packets to ports that are not declared.",
        "roles/firewall/templates/firewall.nft.j2",
        '\n        counter name "dropped" drop',
        '\n        counter name "dropped" accept',
        "molecule/default",
        "test_undeclared_ports_do_not_answer",
    ),
    Defect(
        "A write that was acknowledged is on the disk.",
        "roles/replication/templates/mariadb/cluster.cnf.j2",
        "sync_binlog = 1",
        "sync_binlog = 0",
        "molecule/replication",
        "test_acknowledged_writes_are_on_disk_and_on_a_replica",
    ),
    Defect(
        "Databases refuse connections without TLS.",
        "roles/replication/templates/mariadb/cluster.cnf.j2",
        "require_secure_transport = ON",
        "require_secure_transport = OFF",
        "molecule/replication",
        "test_connections_without_tls_are_refused",
    ),
    Defect(
        "A virtual IP leaves a node whose load balancer has stopped.",
        "roles/keepalived/templates/keepalived.conf.j2",
        "weight -254",
        "weight -1",
        "e2e/first",
        "test_the_virtual_ip_leaves_a_stopped_balancer",
    ),
    Defect(
        "All writes go to one node, also after a failover.",
        "roles/haproxy/templates/haproxy.cfg.j2",
        "size 2 nopurge",
        "size 1 nopurge",
        "e2e/databases",
        "test_killing_the_writers_node_loses_nothing",
    ),
    Defect(
        "A rolling change of redundant nodes stops at the first failure.",
        f"{PLUGINS}/action/service_config.py",
        'if failed := messages.senders("failed"):\n                self._call(',
        'if failed := messages.senders("never"):\n                self._call(',
        "e2e/changes",
        "test_a_failed_reload_stops_the_run_without_effect_on_clients",
    ),
    Defect(
        "`down` removes the packages that `up` installed.",
        f"{PLUGINS}/modules/undo.py",
        'packages.remove(installed, changes["configured"])',
        "packages.remove([], [])",
        "e2e/changes",
        "test_down_restores_machines",
    ),
    Defect(
        "`plan` shows every file that was changed by hand.",
        "cluster_cli/operations/plan.py",
        'event.status == "changed":',
        'event.status == "changed" and not event.diff:',
        "e2e/first",
        "test_plan_names_every_change_by_hand_and_up_undoes_it",
        alone=True,  # with this defect, the test's manual changes would remain and disturb the other tests
    ),
    Defect(
        "An alert fires if a node is down.",
        "cluster_cli/services/monitoring/alerts.py",
        "max by (instance) (up) == 0",
        "max by (instance) (up) < 0",
        "e2e/monitoring",
        "test_every_alert_rule_passes_its_cases",
    ),
    Defect(
        "No log record is lost while a receiver is unavailable.",
        "roles/logs/templates/sender.conf.j2",
        'action.resumeRetryCount="-1"',
        'action.resumeRetryCount="0"',
        "e2e/small",
        "test_no_line_is_lost_while_receivers_and_senders_fail",
    ),
    Defect(
        "A restore ends at the requested position.",
        "cluster_node/backup/restore.py",
        "goal=plan.goal",
        'goal=""',
        "e2e/backup",
        "test_a_position_during_writes_is_restored_exactly",
    ),
    Defect(
        "The journals of the nodes contain no secrets.",
        "cluster_cli/runs/runner.py",
        '"ANSIBLE_NO_TARGET_SYSLOG": "True"',
        '"ANSIBLE_NO_TARGET_SYSLOG": "False"',
        "e2e/canary",
        "test_journals_of_nodes_contain_no_secrets",
    ),
)
