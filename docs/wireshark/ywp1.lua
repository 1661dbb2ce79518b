-- ywp1.lua - Wireshark dissector for the Yoke Wire Protocol v1.
-- Made by `make gen` from src/core/wire/protocol.def and tools/dissector.lua: change those.
--
-- Copy it into the folder "Personal Lua Plugins" (Help, About, Folders), or:
--   tshark -X lua_script:ywp1.lua -r FILE.pcap
--
-- It names the members that Wireshark's JSON dissector finds. It checks neither signatures nor the
-- rules of the protocol. Do that with:
--   yoke snoop --read FILE.pcap --psk-file KEY --check

local DEFAULT_PORT = 9753
local words = {
  type = {
    ["ann"] = "announcement of a node's identity and state",
    ["int"] = "pairing intent",
    ["ack"] = "a consumer's response to an intent",
    ["evt"] = "event",
    ["bye"] = "clean shutdown",
  },
  role = {
    ["producer"] = "a source: media player, camera, USB device",
    ["consumer"] = "a screen or USB port",
  },
  kind = {
    ["hdmi"] = "video and audio",
    ["usb"] = "USB devices",
  },
  state = {
    ["idle"] = "unpaired, and the driver has confirmed the release",
    ["active"] = "the driver confirms that the attachment is ready",
    ["pending"] = "producer unknown, attachment not ready, or release not confirmed",
    ["error"] = "the driver failed and will be retried",
  },
  op = {
    ["pair"] = "pair with this producer",
    ["unpair"] = "remove the pairing",
  },
  reason = {
    ["applied"] = "the pairing is saved",
    ["superseded"] = "a newer version is already in effect",
    ["unknown-producer"] = "the producer is not a node ID",
    ["driver-error"] = "the driver rejected the intent (never sent by yoke)",
    ["kind-mismatch"] = "producer and consumer are of different kinds",
    ["self-pair"] = "a consumer cannot be paired with itself",
  },
  event = {
    ["pairing-applied"] = "a pairing was saved and is now in effect",
    ["media-up"] = "the attachment is confirmed",
    ["media-pending"] = "waiting for the producer or for the driver",
    ["media-down"] = "media was stopped by an unpair",
    ["driver-error"] = "the driver failed",
    ["driver-retry"] = "the driver is being retried",
    ["peer-lost"] = "the paired producer went offline",
    ["peer-returned"] = "the paired producer is back online",
    ["rx-drop"] = "datagrams were dropped; counts since start",
    ["started"] = "the agent started",
    ["stopping"] = "the agent is shutting down",
    ["identify"] = "a tool asks screens to show their names",
    ["identified"] = "the screen shows its name",
    ["set"] = "new settings for a node",
    ["network"] = "a relay names its network and those that it hears",
    ["removed"] = "a tool has removed a node from its host",
    ["cannot-save"] = "a node cannot announce itself because it cannot save its state",
    ["announce"] = "a tool asks a node to announce itself early",
  },
}

local ywp1 = Proto("ywp1", "Yoke Wire Protocol v1")
local udp_ports = DissectorTable.get("udp.port")
local json = Dissector.get("json")
local json_path = Field.new("json.path")

-- Place in the frame, field, title, and the meanings of its words; shown in this order.
local MEMBERS = {
  { "/v", "v", "Version" },
  { "/type", "type", "Type", words.type },
  { "/origin", "origin", "Origin" },
  { "/seq", "seq", "Sequence" },
  { "/ts", "ts", "Sender's clock" },
  { "/sig", "sig", "Signature, not checked" },
  { "/body", "body", "Body" },
  { "/body/role", "ann.role", "Role", words.role },
  { "/body/kind", "ann.kind", "Kind", words.kind },
  { "/body/name", "ann.name", "Name" },
  { "/body/state", "ann.state", "State", words.state },
  { "/body/err", "ann.err", "Error" },
  { "/body/faults", "ann.faults", "Fault codes" },
  { "/body/warnings", "ann.warnings", "Warning codes" },
  { "/body/key_frame", "ann.key_frame", "Keyframe requested" },
  { "/body/media", "ann.media", "Media" },
  { "/body/driver_status/detail", "ann.driver_status", "Driver's evidence" },
  { "/body/pairing", "ann.pairing", "Pairing" },
  { "/body/op", "int.op", "Operation", words.op },
  { "/body/applied", "ack.applied", "Applied" },
  { "/body/reason", "ack.reason", "Reason", words.reason },
  { "/body/event", "evt.event", "Event", words.event },
  { "/body/detail", "evt.detail", "Detail" },
  { "/body/consumer", "consumer", "Consumer" },
  { "/body/producer", "producer", "Producer" },
  { "/body/pairing/producer", "producer", "Producer" },
  { "/body/version", "version", "Pairing version" },
  { "/body/pairing/version", "version", "Pairing version" },
}

local fields = {
  seq = ProtoField.uint64("ywp1.seq", "Sequence"),
  seq_time = ProtoField.absolute_time("ywp1.seq.time", "Sequence as time", base.UTC),
  ["ack.applied"] = ProtoField.bool("ywp1.ack.applied", "Applied"),
  version_n = ProtoField.uint64("ywp1.version.n", "Counter"),
  version_author = ProtoField.string("ywp1.version.author", "Author"),
}
for _, member in ipairs(MEMBERS) do
  local name = member[2]
  fields[name] = fields[name] or ProtoField.string("ywp1." .. name, member[3])
end
ywp1.fields = fields

-- The members of a frame that are not null, by their place: range and JSON, strings without quotes.
local function read_members()
  local found = {}
  for _, member in ipairs({ json_path() }) do
    local value = member.range:string(ENC_UTF_8):match('^"[^"]*"%s*:%s*(.*)$')
    if value and value ~= "null" then
      found[member.value] = { range = member.range, text = value:match('^"(.*)"$') or value }
    end
  end
  return found
end

local function is_count(text) return #text < 20 and text:match("^%d+$") ~= nil end

local function add_seq(tree, range, text)
  if not is_count(text) then return end
  tree:add(fields.seq, range, UInt64.new(text))
  local time = NSTime.new(tonumber(text:sub(1, -10)) or 0, tonumber(text:sub(-9)))
  tree:add(fields.seq_time, range, time):set_generated()
end

local function add_version(tree, range, text)
  local item = tree:add(fields.version, range, text)
  local n, author = text:match('^%[%s*(%d+)%s*,%s*"([^"]*)"%s*%]$')
  if n and is_count(n) then
    item:add(fields.version_n, range, UInt64.new(n))
    item:add(fields.version_author, range, author)
  end
end

local function add_applied(tree, range, text)
  if text == "true" or text == "false" then
    tree:add(fields["ack.applied"], range, text == "true")
  end
end

local ADD = { seq = add_seq, version = add_version, ["ack.applied"] = add_applied }

-- Shows the members, and returns their texts by field.
local function show(tree, found)
  local texts = {}
  for _, row in ipairs(MEMBERS) do
    local place, name, _, meanings = table.unpack(row)
    local member = found[place]
    if member and ADD[name] then
      ADD[name](tree, member.range, member.text)
    elseif member then
      local item = tree:add(fields[name], member.range, member.text)
      local meaning = meanings and meanings[member.text]
      if meaning then item:append_text(" (" .. meaning .. ")") end
    end
    texts[name] = texts[name] or member and member.text
  end
  return texts
end

-- The fields in the info column, after type and origin.
local SUMMARY = {
  ann = { "ann.kind", "ann.role", "ann.state", "producer", "version" },
  int = { "int.op", "consumer", "producer", "version" },
  ack = { "version", "ack.reason" },
  evt = { "evt.event" },
  bye = {},
}

local function summary(texts)
  local out = { texts.type, texts.origin }
  for _, name in ipairs(SUMMARY[texts.type]) do
    if texts[name] then out[#out + 1] = (name == "producer" and "<- " or "") .. texts[name] end
  end
  -- Characters outside ASCII could reorder or hide the line; no valid frame has any here.
  return (table.concat(out, " "):gsub("[^%w%p ]", "?"))
end

-- At a blank after a backslash, Wireshark's JSON dissector (4.0) reports a bug of its own.
local function has_blank_escape(text)
  return text:gsub("\\%S", ""):find("\\", 1, true) ~= nil
end

function ywp1.dissector(tvb, pinfo, tree)
  local sub = tree:add(ywp1, tvb())
  if not has_blank_escape(tvb():raw()) then json:call(tvb, pinfo, tree) end
  local texts = show(sub, read_members())
  pinfo.cols.protocol:set("YWP/1")
  if texts.v == "1" and SUMMARY[texts.type] and texts.origin then
    pinfo.cols.info:set(summary(texts))
  elseif tvb:len() < tvb:reported_len() then
    pinfo.cols.info:set("captured only in part")
  else
    pinfo.cols.info:set("not recognized as YWP/1")
  end
  return tvb:len()
end

ywp1.prefs.port = Pref.uint("UDP port", DEFAULT_PORT, "Port of the control group")
local port = DEFAULT_PORT
udp_ports:add(port, ywp1)

function ywp1.prefs_changed()
  udp_ports:remove(port, ywp1)
  port = ywp1.prefs.port
  udp_ports:add(port, ywp1)
end
