"""The names of all commands, grouped as `cluster --help` shows them."""

GROUPS = {
    "Set up and change a cluster": ("init", "adopt", "validate", "plan", "up", "upgrade", "bundle", "lab", "down"),
    "Test and measure": ("verify", "rehearse", "drill", "bench", "tune"),
    "Look at a cluster": (
        "status",
        "logs",
        "report",
        "history",
        "alerts",
        "dashboards",
        "forecast",
        "graph",
        "list",
    ),
    "Work on nodes": ("node", "disk", "ssh", "exec", "trust", "runners"),
    "Many clusters": ("fleet",),
    "Databases and failover": ("db", "switchover", "failover", "rejoin", "recover", "site"),
    "Backups": ("backup", "backups", "restore"),
    "Passwords, certificates and operators": ("secrets", "settings", "certs", "kubeconfig", "access"),
    "This program": ("help", "version", "doctor", "schema"),
}
VERBS = tuple(verb for verbs in GROUPS.values() for verb in verbs)
