-- wrk exits with 0 whatever it has seen, unless a script says otherwise.
function done(summary)
  local e = summary.errors
  io.stdout:flush()
  os.exit(e.connect + e.read + e.write + e.status + e.timeout == 0 and 0 or 1)
end

-- Each connection pauses for this many milliseconds, which leaves a laptop's CPU to the cluster.
function delay()
  return 20
end
