---
- name: Say why a GPU is not used
  cluster.core.notes:
    texts:
      - >-
        {{ 'its NVIDIA card has no driver. Next: set `slurm.gpu_driver: true`' if not slurm_compute_gpu_driver else
           'the GPU driver does not work, even after a reboot. Next: see `dkms status` and whether Secure Boot is on;
            to try again, delete /etc/cluster/slurm-driver-boot' }}
  when: not slurm_compute_gpu_driver or __slurm_compute_found.driver_boot not in ('', __slurm_compute_found.boot)

- name: Install the driver, and reboot
  when: slurm_compute_gpu_driver and __slurm_compute_found.driver_boot in ('', __slurm_compute_found.boot)
  block:
    - name: Install the driver, or say where it is
      block:
        - name: Install the driver
          cluster.core.packages:
            name: "{{ lookup('cluster.core.platform', 'packages', 'slurm_compute/nvidia') }}"
      rescue:
        - name: Stop without the driver
          ansible.builtin.fail:
            msg: >-
              {{ ansible_failed_result.msg }}. NVIDIA's driver is not free software. Next: check that the node's sources of
              Debian have the components contrib, non-free and non-free-firmware

    - name: Record that a reboot is due
      cluster.core.managed_files:
        files: [{path: /etc/cluster/slurm-driver-boot, content: "{{ __slurm_compute_found.boot }}\n"}]

    # Each node has its own item, so Ansible runs the file for one node after the other.
    - name: Reboot one node at a time
      ansible.builtin.include_tasks: reboot.yml
      loop: ["{{ inventory_hostname }}"]
      when: not ansible_check_mode
