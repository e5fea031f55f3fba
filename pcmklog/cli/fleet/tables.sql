-- The tables of an archive; times are UTC.  New columns go to the end of a table: older parts are read without them.
create table bundles (
  bundle text, name text, path text, size bigint, modified double, customer text, added timestamp, pcmklog text,
  failure text, cluster text, stack text, nodes integer, lines bigint, began timestamp, ended timestamp,
  corosync text, pacemaker text, severity text, case_notes text, notes_modified double
);
comment on table bundles is 'The bundles that were added, each once';
comment on column bundles.bundle is 'SHA-256 of its content; the other tables have it too';
comment on column bundles.name is 'The name of its file or folder';
comment on column bundles.path is 'Where it was when it was added';
comment on column bundles.size is 'Bytes; for a folder those of all its files';
comment on column bundles.modified is 'When its file was written, in seconds since 1970';
comment on column bundles.customer is 'What --customer said';
comment on column bundles.added is 'When it was added';
comment on column bundles.pcmklog is 'The release of pcmklog that analysed it';
comment on column bundles.failure is 'Why it could not be analysed; the columns after this one are empty then';
comment on column bundles.cluster is 'The name of the cluster';
comment on column bundles.stack is 'plugin-v0, plugin-v1, cman, corosync, heartbeat, proxmox or remote';
comment on column bundles.nodes is 'How many nodes it tells of';
comment on column bundles.lines is 'Lines of its logs';
comment on column bundles.began is 'The first message of its logs';
comment on column bundles.ended is 'The last one';
comment on column bundles.corosync is 'The releases of Corosync, the lowest first';
comment on column bundles.pacemaker is 'The releases of Pacemaker, the lowest first';
comment on column bundles.severity is 'That of its gravest finding';
comment on column bundles.case_notes is 'Its checked and masked notes, as in the JSON report';
comment on column bundles.notes_modified is 'When their file was written, in seconds since 1970';

create table nodes (bundle text, name text, id text, addresses text[], stack text, corosync text, pacemaker text);
comment on table nodes is 'The members of the clusters';

create table incidents (
  bundle text, id text, severity text, began timestamp, ended timestamp, title text, sentences text[], headline text, root text,
  nodes text[], downtime double, messages text[], reason text, causes text[], cause_rejected boolean,
  cited struct(words text[], quoted text[])[]
);
comment on table incidents is 'Findings that belong together in time and cause';
comment on column incidents.id is 'i1, i2 ...: the gravest incident of the bundle first';
comment on column incidents.title is 'The date and the title, in the words of the pcmklog version that added the bundle';
comment on column incidents.headline is 'The code of the finding that matters most';
comment on column incidents.root is 'The code of the finding that it began with';
comment on column incidents.downtime is 'How long a resource was unavailable, the longest time in seconds';
comment on column incidents.messages is 'The kinds of messages that were logged meanwhile';
comment on column incidents.reason is 'The class of the cause that pcmklog found, such as missing file';
comment on column incidents.causes is 'The kinds of the claims on that cause';
comment on column incidents.cause_rejected is 'Whether the notes reject that cause; null without notes on it';
comment on column incidents.cited is 'The words of each log line that the notes cite, and those that they quote';

create table findings (
  bundle text, id text, incident text, time timestamp, until timestamp, node text, severity text, code text, name text, title text,
  cause text, confidence double, file text, line bigint, text text
);
comment on table findings is 'What the rules found';
comment on column findings.incident is 'The incident that it belongs to; null for remarks';
comment on column findings.cause is 'The code of the finding that led to it';
comment on column findings.text is 'The log line that proves it best';

create table startups (
  bundle text, node text, kind text, began timestamp, ended timestamp, outcome text, stack text
);
comment on table startups is 'Each startup and shutdown of the cluster software on a node';

create table settings (bundle text, node text, kind text, path text, value text);
comment on table settings is 'The values of all configuration and inventory files';
