---
slurm:
  - rename: {slurm.partitions.main: batch}
    asks: slurm.partitions.main
    live: true
    work: &job
      node: n3
      start: >-
        sbatch -J edited -w n4 -o /dev/null --wrap 'sleep 900'
        && timeout 50 sh -c 'until squeue -h -n edited -t RUNNING | grep -q .; do sleep 1; done'
      check: squeue -h -n edited -t RUNNING | grep -q .
      end: scancel -n edited
  - {set: {slurm.partitions: {main: {nodes: [n3]}, other: {nodes: [n4]}}}, asks: slurm.partitions.main, live: true, work: *job}
  - {set: {slurm.partitions.main.nodes: [n3]}, refuses: n4 has left its partitions, live: true, work: *job}
  - {remove: [slurm], asks: slurm}
  - {remove: [slurm.home], asks: slurm.home}
  - {set: {shares.files.mount.path: /srv/other}, refuses: the queue of Slurm would be lost, live: true}
  - {rename: {shares.files: other}, set: {slurm.state: other, slurm.home: other}, refuses: is already the mount point, live: true}
  - {set: {databases.main.schemas: [slurm, jobs], databases.main.accounts.slurm.schemas: [jobs, slurm]}, asks: slurm.accounting}
  - {set: {slurm.users.researcher.uid: 20002}, refuses: the user researcher has the ID 20001, live: true}
