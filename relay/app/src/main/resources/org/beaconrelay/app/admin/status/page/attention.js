// The problems that an operator should look at, above everything else.

const NEARLY_FULL = 0.9;


const isSaturated = loop => loop.cpu_percent > 100 * NEARLY_FULL;

function failed(now, kind, singular, plural) {
  const failures = now.failures.filter(failure => failure.kind === kind).sort((one, other) => other.last_hour - one.last_hour);
  if (failures.length === 0) return [];
  const all = failures.reduce((sum, failure) => sum + failure.last_hour, 0);
  const reasons = failures.map(failure => `${words(failure.reason)} ${number(failure.last_hour)}`).join(", ");
  const last = Math.max(...failures.map(failure => failure.last));
  return [`${number(all)} ${all === 1 ? singular : plural} within the last hour, the last one at ${moment(last)}: ${reasons}.`];
}

const NAMED_TEAMS = 10;

function teamsThat(now, isInTrouble, trouble) {
  const teams = now.teams.rows.filter(row => row.team && isInTrouble(row.team)).map(row => row.name);
  if (teams.length === 0) return [];
  return [`${trouble}: ${teams.slice(0, NAMED_TEAMS).join(", ")}${teams.length > NAMED_TEAMS ? " and more" : ""}.`];
}

function concerns(now) {
  const list = now.not_applied.map(problem => `Configuration: ${problem}.`);
  if (now.dns_problem) list.push(`${now.dns_problem}.`);
  if (now.restart_pending) list.push("The service was restarted, but this process still serves. The journal says why.");
  const alone = now.links.waiting_brokers;
  if (alone > 0) list.push(`${number(alone)} broker ${alone === 1 ? "link waits" : "links wait"}, because the wanted bridge is not here.`);
  list.push(...teamsThat(now, team => team.bridge === "missing", "Teams whose bridge is missing"));
  list.push(...teamsThat(now, isFull, "Teams at their max-links"));
  list.push(...failed(now, "handshake", "failed handshake", "failed handshakes"));
  list.push(...failed(now, "limit", "link over a limit", "links over a limit"));
  list.push(...now.absent_replicas.map(replica => `No connection to replica ${replica.address}: ${replica.problem}.`));
  const silent = now.replicas.filter(replica => !replica.responds);
  if (silent.length > 0) list.push(`No response from ${silent.map(replica => replica.address).join(", ")}.`);
  for (const [name, used, most] of [["links", now.links.open, now.links.limit], ["descriptors", now.descriptors.open, now.descriptors.limit]]) {
    if (used > NEARLY_FULL * most) list.push(`${number(used)} of at most ${number(most)} ${name} are in use.`);
  }
  const source = now.busiest_source;
  if (source.limit !== null && source.links > NEARLY_FULL * source.limit) {
    list.push(`One source address has ${number(source.links)} of at most ${number(source.limit)} links (--max-links-per-address).`);
  }
  const saturated = now.loops.filter(isSaturated).length;
  if (saturated > 0) list.push(`${saturated} of ${now.loops.length} event loops ${saturated === 1 ? "uses" : "use"} more than 90% of a core.`);
  if (now.relay.certificate_expires_soon) list.push(`The certificate expires at ${moment(now.relay.certificate_expires)}.`);
  if (now.log.dropped > 0) list.push(`The connection log has lost ${number(now.log.dropped)} records.`);
  if (now.bugs > 0) list.push(`${number(now.bugs)} links were closed because of a defect. Please report it.`);
  return list;
}

function showAttention(now) {
  const list = concerns(now);
  $("attention").hidden = list.length === 0;
  fill("concerns", list.map(text => element("li", text)));
  showTitle(now.relay.reasons_against.length > 0 ? "Not ready:" : list.length > 0 ? `(${list.length})` : "");
}

// A tab in the background shows only this.
function showTitle(state) {
  const title = `${state} Beacon relay`.trim();
  if (document.title !== title) document.title = title;
}
