"""Define the dashboard about the monitoring itself: metrics, alerts, notifications and logs."""

from cluster_cli.contract.dashboards import YES_NO, Dashboard, Panel, Query, Row, query

EMPTY_IF_HEALTHY = "a healthy cluster has none"

WATCHERS = Dashboard(
    "watchers",
    "Monitoring",
    "State of Prometheus, Alertmanager and the log services.",
    (
        Row(
            "Metrics",
            (
                Panel(
                    "Unreachable targets",
                    query("up == 0", "{{job}} {{instance}}"),
                    "Exporters that do not respond.",
                    empty_reason=EMPTY_IF_HEALTHY,
                ),
                Panel(
                    "Scrape duration",
                    query("max by (job) (scrape_duration_seconds)", "{{job}}"),
                    "Duration of the slowest scrape of each job.",
                    unit="s",
                ),
                Panel(
                    "Series",
                    query("prometheus_tsdb_head_series", "{{instance}}"),
                    "Number of time series in memory. Each uses a few kilobytes.",
                ),
                Panel(
                    "Disk usage",
                    query("prometheus_tsdb_storage_blocks_bytes", "{{instance}}"),
                    "Size of the stored metrics, excluding the last few hours.",
                    unit="bytes",
                ),
                Panel(
                    "Memory",
                    query("process_resident_memory_bytes", "{{job}} {{instance}}"),
                    "Memory used by Prometheus, and by the exporters that report their usage.",
                    unit="bytes",
                ),
                Panel(
                    "CPU usage",
                    query("rate(process_cpu_seconds_total[$__rate_interval])", "{{job}} {{instance}}"),
                    "CPU usage of Prometheus and exporters; 100 % is one processor.",
                    unit="percentunit",
                ),
            ),
        ),
        Row(
            "Alerts and notifications",
            (
                Panel(
                    "Alerts",
                    query('count by (severity) (ALERTS{alertstate="firing"})', "{{severity}}"),
                    "Firing alerts by severity.",
                    stacked=True,
                    empty_reason=EMPTY_IF_HEALTHY,
                ),
                Panel(
                    "Evaluation time",
                    query("prometheus_rule_group_last_duration_seconds", "{{instance}} {{rule_group}}"),
                    "Duration of the last evaluation of each rule group.",
                    unit="s",
                ),
                Panel(
                    "Alerts sent to Alertmanager",
                    (
                        Query(
                            "sum by (instance) (rate(prometheus_notifications_sent_total[$__rate_interval]))",
                            "{{instance}} sent",
                        ),
                        Query(
                            "sum by (instance) (rate(prometheus_notifications_errors_total[$__rate_interval]))",
                            "{{instance}} failed",
                        ),
                    ),
                    "Alerts sent per second, and errors in sending them.",
                    unit="cps",
                ),
                Panel(
                    "Notifications",
                    (
                        Query(
                            "sum by (instance, integration) (increase(alertmanager_notifications_total"
                            "[$__rate_interval]))",
                            "{{instance}} {{integration}}",
                        ),
                        Query(
                            "sum by (instance, integration) (increase(alertmanager_notifications_failed_total"
                            "[$__rate_interval]))",
                            "{{instance}} {{integration}} failed",
                        ),
                    ),
                    "Number of notifications for each integration, such as email.",
                ),
                Panel(
                    "Silences",
                    query('alertmanager_silences{state="active"}', "{{instance}}"),
                    "Active silences.",
                ),
                Panel(
                    "Loaded configuration",
                    (
                        Query("prometheus_config_last_reload_successful", "Prometheus {{instance}}"),
                        Query("alertmanager_config_last_reload_successful", "Alertmanager {{instance}}"),
                    ),
                    "Whether the last reload of the configuration succeeded.",
                    "states",
                    value_texts=YES_NO,
                    limits=(1, 0.5),
                ),
            ),
        ),
        Row(
            "Logs",
            (
                Panel(
                    "Running log services",
                    query('cluster_unit_active{unit=~"cluster-log-.*|rsyslog"}', "{{unit}} {{instance}}"),
                    "Whether the log senders, receivers and shippers are running.",
                    "states",
                    width=24,
                    value_texts=YES_NO,
                    limits=(1, 0.5),
                    applies=lambda topology: topology.logs or topology.audit,
                ),
            ),
        ),
    ),
)
