-- Written by cluster. Without `slurm.mail`, nothing could send the mail of a job, so such a job is refused.
local function check(job)
    -- A request without the option has 0, or NO_VAL16 if it changes a job.
    if job.mail_type ~= nil and job.mail_type ~= 0 and job.mail_type ~= slurm.NO_VAL16 then
        slurm.log_user("this cluster sends no mail: leave out --mail-type, or ask its operator to set slurm.mail")
        return slurm.ERROR
    end
    return slurm.SUCCESS
end

function slurm_job_submit(job, partitions, uid)
    return check(job)
end

function slurm_job_modify(job, record, partitions, uid)
    return check(job)
end
