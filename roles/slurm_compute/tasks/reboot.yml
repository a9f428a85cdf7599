---
- name: Reboot the node when it has no jobs
  any_errors_fatal: true # if one node does not return, the others are left alone
  block:
    - name: Stop new jobs on the node
      ansible.builtin.shell:
        cmd: touch /run/cluster-slurm-reboot && {{ __slurm_compute_command }} health
      changed_when: true # it runs only before a reboot
      when: __slurm_compute_found.has_slurmd

    - name: Wait for the node's jobs
      cluster.core.wait_for_work:
        command: "{{ __slurm_compute_command }} jobs"
        patience: "{{ slurm_compute_drain_seconds }}"
        hint: "{{ __slurm_compute_wait_hint }}"
      when: __slurm_compute_found.has_slurmd

    - name: Reboot for the GPU driver
      ansible.builtin.reboot:
        reboot_timeout: 1800

    - name: Find the GPUs
      cluster.core.run_program:
        source: "{{ lookup('cluster.core.program', 'slurm.hardware') }}"
      register: __slurm_compute_look

    - name: Stop if the driver does not work
      ansible.builtin.fail:
        msg: >-
          The GPU driver does not work after the reboot. Next: on the node, see `dkms status` and whether Secure Boot is on
      when: __slurm_compute_found.lacks_driver
