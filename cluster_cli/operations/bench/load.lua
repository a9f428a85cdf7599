-- Prints the result of wrk as JSON, because wrk's usual output is rounded. Latencies are in milliseconds.
local percentiles = {50, 75, 90, 95, 99, 99.9}

function done(summary, latency)
  local rows, errors = {}, {}
  for _, each in ipairs(percentiles) do
    rows[#rows + 1] = string.format('"%g": %.3f', each, latency:percentile(each) / 1000)
  end
  rows[#rows + 1] = string.format('"100": %.3f', latency.max / 1000)
  for name, count in pairs(summary.errors) do
    errors[#errors + 1] = string.format('"%s": %d', name, count)
  end
  print(string.format('\n{"requests": %d, "seconds": %.3f, "latency": {%s}, "errors": {%s}}',
    summary.requests, summary.duration / 1e6, table.concat(rows, ", "), table.concat(errors, ", ")))
end
