-- What HAProxy tells proxy and certs of the swarm.

-- Returns a node's JSON without quotes or braces inside its strings, so that patterns can take it apart.
local function get(path)
  local answer = core.httpclient():get { url = "http://127.0.0.1" .. path, dst = "unix@/var/run/docker.sock", timeout = 5000 }
  assert(answer.status == 200 and answer.body:find("%]%s*$"), "this manager does not answer " .. path)
  return (answer.body:gsub("\\.", { ['\\"'] = "\\u0022" }):gsub('"[^"]*"', function(text)
    return text:find("[{}]") and text:gsub("[{}]", { ["{"] = "\\u007b", ["}"] = "\\u007d" })
  end))
end

local function field(json, key) return json:match('"' .. key .. '":"([^"]*)"') end
local function without(json, key) return (json:gsub('"' .. key .. '":%b{}', '"' .. key .. '":{}')) end
local RULE = '"traefik%.(%a+%.routers%.[^".]+)%.rule":"([^"]*)"'

-- Returns the services that have Traefik's labels. A rule implies traefik.enable.
local function services()
  local found = {}
  for json in without(get("/services"), "PreviousSpec"):gmatch("%b{}") do
    local enable = field(json:lower(), "traefik%.enable")
    if enable == "true" or not enable and json:lower():find(RULE) then found[#found + 1] = json end
  end
  return found
end

-- Without lbswarm Traefik sends requests to tasks for seconds after they have stopped. Sticky sessions and
-- dnsrr cannot have it.
local function with_lbswarm(json)
  local text = json:lower()
  if text:find('%.lbswarm":') or text:find("%.loadbalancer%.sticky") or text:find('"mode":"dnsrr"') then return json end
  local provider = json:find('"traefik%.docker%.') and "docker" or "swarm" -- Traefik refuses a mix
  return (json:gsub('"traefik%.[^"]*":', '"traefik.' .. provider .. '.lbswarm":"true",%0', 1))
end

-- Traefik's lists. They leave out environments, commands, log options and errors, which may hold passwords.
local function list(request)
  if not request.path:find("/services$") then
    local json = get(request.path .. "?" .. request.qs):gsub('"Err":"[^"]*"', '"Err":""')
    for _, key in ipairs { "ContainerSpec", "PluginSpec", "LogDriver" } do json = without(json, key) end
    assert(request.path:find("/tasks$") or json:find('"https_control"'), "this manager lists no networks")
    return json
  end
  local shown = {}
  for _, json in ipairs(services()) do
    local bare = without(json, "TaskTemplate")
    if bare:find('"traefik%.') then shown[#shown + 1] = with_lbswarm(bare) end
  end
  return "[" .. table.concat(shown, ",") .. "]"
end

-- Returns why Traefik will not route to a service, if it has one of the usual mistakes.
local function mistake(json, labels, web, owners)
  if not labels:find('"traefik%.') then return "move the traefik labels to deploy.labels" end
  if labels:find('"https_control"') or labels:find('%.server%.url"') then return end
  if not labels:find('%.server%.port"') then return "add the label traefik.http.services.NAME.loadbalancer.server.port" end
  if not json:find(web) then return "add the service to the network web" end
  local label, network = labels:match('"(traefik%.%a+%.network)":"([^"]*)"')
  if label and network ~= "web" then return "remove the label " .. label end
  if labels:find('"dev.waggle.site.shared":"true"', 1, true) then return end
  local stack = field(labels, "com%.docker%.stack%.namespace") or ""
  for kind, name in labels:gmatch('"traefik%.http%.(%a+)%.([%w_-]+)') do
    local key = kind .. "." .. name
    owners[key] = owners[key] or stack
    if owners[key] ~= stack and kind ~= "middlewares" then return "rename traefik.http." .. key .. ", which another stack has too" end
  end
end

-- One line for each name. If it cannot work, the reason follows it.
local function names()
  local lines, owners, web = {}, {}, nil
  local function add(name, reason) lines[#lines + 1] = name:gsub("[^%w._*-]", "?") .. " " .. (reason or "") .. "\n" end
  for network in get("/networks"):gmatch("%b{}") do
    if field(network, "Name") == "web" then web = field(network, "Id") end
  end
  for _, json in ipairs(services()) do
    local bare = without(json, "TaskTemplate")
    local service, labels = field(bare, "Name"), bare:lower()
    local reason = mistake(json, labels, web, owners)
    if reason then add(service, reason) end
    for router, text in labels:gmatch(RULE) do
      local rule = text:gsub("\\u0022", "`"):gsub("\\[nt]", " "):gsub("!%s*%a*%b()", "")
      local others = rule:gsub("host%s*%(%s*`([^`]+)`%s*%)", function(name)
        local valid = #name < 250 and name:gsub("^%*%.", ""):find("^%w[%w.-]*%.%a[%w-]*$")
        add(name, not valid and "use a full DNS name in ASCII, not an address" or nil)
        return ""
      end):gsub("%b``", "")
      if (others:find("host") or not text:find("%(")) and not labels:find(router .. '.tls.passthrough":"true"', 1, true) then
        add(service, "write the rule of " .. router:match("[%w_-]*$") .. " as Host(`a.example`) || Host(`b.example`)")
      end
    end
  end
  return table.concat(lines)
end

-- A metric that tells which service of the swarm is behind each service in Traefik's metrics.
local function routes()
  local lines = {}
  for _, json in ipairs(services()) do
    local bare, seen = without(json, "TaskTemplate"), {}
    for route in bare:gmatch('"traefik%.http%.services%.([%w_-]+)%.') do
      if not seen[route] then lines[#lines + 1] = ('https_route{route="%s@swarm",service="%s"} 1\n'):format(route, field(bare, "Name")) end
      seen[route] = true
    end
  end
  return table.concat(lines)
end

-- Traefik's configuration with all certificates. It is read once: a new secret replaces this task.
local function read_certificates()
  local tar = io.popen([[f=/run/secrets/https_state
    [ "$(head -c 5 $f)" = empty ] || { tar -xzOf $f pem && { ! tar -tzf $f | grep -q ^own/ || tar -xzOf $f own; }; }]])
  local entries = {}
  for chain, key in tar:read("a"):gsub("\n", "\\n"):gmatch("(.-)(%-+BEGIN [%u ]*PRIVATE KEY.-KEY%-+\\n)") do
    entries[#entries + 1] = ('{"certFile": "%s", "keyFile": "%s"}'):format(chain, key)
  end
  assert(tar:close(), "the secret https_state is no tar.gz")
  return '{"http": {"middlewares": {"retry": {"retry": {"attempts": 4, "initialInterval": "100ms"}}},'
    .. ' "serversTransports": {"any-certificate": {"insecureSkipVerify": true, "maxIdleConnsPerHost": -1,'
    .. ' "forwardingTimeouts": {"dialTimeout": "2s"}}}}'
    .. (#entries > 0 and ', "tls": {"certificates": [' .. table.concat(entries, ",") .. "]}}" or "}")
end

local certificates = read_certificates()
for name, answer in pairs { list = list, names = names, routes = routes, certificates = function() return certificates end } do
  core.register_service(name, "http", function(request)
    local ok, body = pcall(answer, request)
    request:set_status(ok and 200 or 503) -- after an error Traefik keeps what it has
    request:add_header("Content-Length", #body)
    request:start_response()
    request:send(body)
  end)
end
