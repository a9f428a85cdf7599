"""Dashboard of the monitoring itself: metrics, alerts, notifications and logs."""

from cluster_cli.services.monitoring.dashboards.panel import YES_NO, Dashboard, Panel, Query, Row, query

QUIET = "a healthy cluster has none"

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
                    may_be_empty=QUIET,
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
                    "Time series in memory, a few kilobytes each.",
                ),
                Panel(
                    "Disk usage",
                    query("prometheus_tsdb_storage_blocks_bytes", "{{instance}}"),
                    "Size of stored metrics, without the last hours.",
                    unit="bytes",
                ),
                Panel(
                    "Memory",
                    query("process_resident_memory_bytes", "{{job}} {{instance}}"),
                    "Memory of Prometheus, and of exporters that report it.",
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
                    may_be_empty=QUIET,
                ),
                Panel(
                    "Evaluation time",
                    query("prometheus_rule_group_last_duration_seconds", "{{instance}} {{rule_group}}"),
                    "Duration of the last evaluation of each group of rules.",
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
                    "Notifications by integration, such as mail.",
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
                    words=YES_NO,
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
                    "Whether the senders, receivers and forwarders of logs are running.",
                    "states",
                    width=24,
                    words=YES_NO,
                    limits=(1, 0.5),
                    needs="logs",
                ),
            ),
        ),
    ),
)
