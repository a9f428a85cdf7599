"""Define the dashboard for Slurm."""

from cluster_cli.contract.dashboards import Dashboard, Panel, Row, query, yes_no

NO_GPU = "a compute node need not have a GPU"
CONTROLLERS = (
    yes_no("Controllers", "cluster_slurm_controller_up", "{{instance}}", "Whether each controller answers."),
    yes_no("Accounting", "max(cluster_slurm_accounting_up)", "accounting", "Whether finished jobs are recorded."),
    Panel(
        "Jobs",
        query("max by (state) (cluster_slurm_jobs)", "{{state}}"),
        "The jobs in the queue.",
        stacked=True,
        width=24,
        empty_reason="the queue may be empty",
    ),
)
NODES = (
    yes_no(
        "Takes jobs",
        "max by (node) (cluster_slurm_node_takes_jobs)",
        "{{node}}",
        "A node that is drained or down takes none.",
    ),
    yes_no(
        "GPUs", "cluster_slurm_gpu_well", "{{instance}} {{gpu}}", "Whether each GPU works.", empty_reason=NO_GPU
    ),
    Panel(
        "Memory of GPUs",
        query("cluster_slurm_gpu_used_bytes", "{{instance}} {{gpu}}"),
        "The memory in use.",
        unit="bytes",
        empty_reason=NO_GPU,
    ),
)
ROWS = (Row("Controllers", CONTROLLERS), Row("Compute nodes", NODES))
DASHBOARDS = (
    Dashboard(
        "slurm",
        "Slurm",
        "The controllers, the jobs and the compute nodes of Slurm.",
        ROWS,
        applies=lambda topology: topology.slurm,
    ),
)
