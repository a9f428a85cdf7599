"""Dashboard of nodes: resources and services."""

from cluster_cli.services.monitoring.dashboards.panel import NODE, YES_NO, Dashboard, Panel, Query, Row, query
from cluster_cli.services.monitoring.disk import used_share

OF = '{instance=~"$node"}'

NODES = Dashboard(
    "nodes",
    "Nodes",
    "Resources and services of each node.",
    (
        Row(
            "Load",
            (
                Panel(
                    "CPU usage",
                    query(
                        "1 - avg by (instance) (rate(node_cpu_seconds_total"
                        '{mode="idle",instance=~"$node"}[$__rate_interval]))',
                        "{{instance}}",
                    ),
                    "Used share of all processors of a node.",
                    unit="percentunit",
                    highest=1,
                ),
                Panel(
                    "Memory in use",
                    query(
                        f"1 - node_memory_MemAvailable_bytes{OF} / node_memory_MemTotal_bytes{OF}",
                        "{{instance}}",
                    ),
                    "Share of the memory that is not available to programs.",
                    unit="percentunit",
                    highest=1,
                ),
                Panel(
                    "Load",
                    query(f"node_load1{OF}", "{{instance}}"),
                    "Running and waiting processes, averaged over one minute.",
                ),
                Panel(
                    "Pressure",
                    tuple(
                        Query(
                            f"rate(node_pressure_{what}_waiting_seconds_total{OF}[$__rate_interval])",
                            "{{instance}} for " + word,
                        )
                        for what, word in (("cpu", "a processor"), ("memory", "memory"), ("io", "disks"))
                    ),
                    "Share of the time in which processes waited (the kernel's pressure stall information).",
                    unit="percentunit",
                    may_be_empty="a kernel may have no pressure stall information",
                ),
                Panel(
                    "Swapped in",
                    query(f"rate(node_vmstat_pswpin{OF}[$__rate_interval])", "{{instance}}"),
                    "Pages per second that were read from swap space. High values indicate too little memory.",
                ),
                Panel(
                    "Killed for lack of memory",
                    query(f"increase(node_vmstat_oom_kill{OF}[$__rate_interval])", "{{instance}}"),
                    "Processes that the kernel killed because memory ran out.",
                ),
            ),
        ),
        Row(
            "Disks",
            (
                Panel(
                    "Space in use",
                    query(
                        used_share(OF),
                        "{{instance}} {{mountpoint}}",
                    ),
                    "Used share of each file system.",
                    unit="percentunit",
                    highest=1,
                ),
                Panel(
                    "Inodes in use",
                    query(
                        f"1 - node_filesystem_files_free{OF} / (node_filesystem_files{OF} > 0)",
                        "{{instance}} {{mountpoint}}",
                    ),
                    "Used share of the inodes, for file systems with a fixed number.",
                    unit="percentunit",
                    highest=1,
                    may_be_empty="file systems may have no fixed number of inodes",
                ),
                Panel(
                    "Disk traffic",
                    (
                        Query(
                            f"sum by (instance) (rate(node_disk_read_bytes_total{OF}[$__rate_interval]))",
                            "{{instance}} read",
                        ),
                        Query(
                            f"sum by (instance) (rate(node_disk_written_bytes_total{OF}[$__rate_interval]))",
                            "{{instance}} written",
                        ),
                    ),
                    "Bytes per second on all disks of a node.",
                    unit="Bps",
                    may_be_empty="a container may have no disks of its own",
                ),
                Panel(
                    "Disk utilisation",
                    query(
                        f"max by (instance) (rate(node_disk_io_time_seconds_total{OF}[$__rate_interval]))",
                        "{{instance}}",
                    ),
                    "Share of the time in which the busiest disk was active.",
                    unit="percentunit",
                    may_be_empty="a container may have no disks of its own",
                ),
            ),
        ),
        Row(
            "Network",
            (
                Panel(
                    "Network traffic",
                    (
                        Query(
                            f"sum by (instance) (rate(node_network_receive_bytes_total{OF}[$__rate_interval]))",
                            "{{instance}} received",
                        ),
                        Query(
                            f"sum by (instance) (rate(node_network_transmit_bytes_total{OF}[$__rate_interval]))",
                            "{{instance}} sent",
                        ),
                    ),
                    "Bytes per second on all interfaces except loopback.",
                    unit="Bps",
                ),
                Panel(
                    "Lost packets",
                    query(
                        f"sum by (instance) (rate(node_network_receive_drop_total{OF}[$__rate_interval])"
                        f" + rate(node_network_transmit_drop_total{OF}[$__rate_interval])"
                        f" + rate(node_network_receive_errs_total{OF}[$__rate_interval])"
                        f" + rate(node_network_transmit_errs_total{OF}[$__rate_interval]))",
                        "{{instance}}",
                    ),
                    "Dropped and damaged packets per second.",
                ),
            ),
        ),
        Row(
            "Services",
            (
                Panel(
                    "Running units",
                    query(f"min by (instance, unit) (cluster_unit_active{OF})", "{{instance}} {{unit}}"),
                    "Whether each required systemd unit is running.",
                    "states",
                    width=24,
                    height=12,
                    words=YES_NO,
                    limits=(1, 0.5),
                ),
                Panel(
                    "Clock offset",
                    query(f"cluster_clock_offset_seconds{OF}", "{{instance}}"),
                    "Offset that chronyd estimates.",
                    unit="s",
                    may_be_empty="it needs section `time` of the topology",
                ),
                Panel(
                    "Changed files",
                    query(f"cluster_files_changed{OF}", "{{instance}}"),
                    "Files that `cluster` wrote and something else changed.",
                ),
                Panel(
                    "Certificate expiry",
                    query(f"min by (instance, certificate) (cluster_certificate_not_after_seconds{OF} - time())"),
                    "`cluster up` renews each certificate in the last third of its lifetime.",
                    "table",
                    unit="s",
                    limits=(14 * 86400, 7 * 86400),
                ),
                Panel(
                    "Uptime",
                    query(f"node_time_seconds{OF} - node_boot_time_seconds{OF}", "{{instance}}"),
                    "Time since the last boot.",
                    "number",
                    unit="s",
                ),
            ),
        ),
    ),
    (NODE,),
)
