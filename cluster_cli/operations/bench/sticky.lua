-- Each thread is a client that keeps the load balancer's cookie. The cookie names the client's server.
-- Argument: the name of the cookie. Prints a JSON array for each client: server, requests, and how often it was moved.
local threads = {}

function setup(thread)
  threads[#threads + 1] = thread
end

function init(arguments)
  cookie, server, asked, moved = arguments[1] .. "=", "", 0, 0
end

function request()
  if server ~= "" then wrk.headers["Cookie"] = cookie .. server end
  return wrk.format()
end

function response(_, headers)
  asked = asked + 1
  for name, value in pairs(headers) do
    if name:lower() == "set-cookie" and value:sub(1, #cookie) == cookie then
      local given = value:match("^[^;]*", #cookie + 1)
      if server ~= "" and given ~= server then moved = moved + 1 end
      server = given
    end
  end
end

function done()
  for _, thread in ipairs(threads) do
    print(string.format('\n["%s", %d, %d]', thread:get("server"), thread:get("asked"), thread:get("moved")))
  end
end
