-- What status commands printed (`pcs status`, `corosync-quorumtool` ...), which people and collectors put beside logs.

-- one run of a command
create table snapshot (
  id integer,
  source integer,
  line bigint,           -- where its output begins
  tool varchar,          -- crm_mon, corosync-quorumtool, clustat ...
  node varchar,          -- who ran it; null when nothing tells
  host varchar,          -- the same as it is printed
  cluster varchar,       -- the name of the cluster
  version varchar,       -- Pacemaker's release
  dc varchar,
  local double,          -- when, in seconds since 1970 on the clock of the writer
  zone integer,          -- seconds east of Greenwich if it is printed
  ts double,             -- the same on the cluster clock
  stack varchar          -- as Pacemaker calls it: corosync, cman, heartbeat, classic openais
);

-- one thing that it says
create table snapshot_fact (
  snapshot integer,
  line bigint,
  subject varchar,       -- node resource operation fencing quorum link unit replica warning ... (the docstring of `Fact`)
  name varchar,          -- the node, resource, target of fencing, link or unit
  state varchar,         -- online offline unclean standby maintenance; started stopped disabled failed blocked; yes no ...
  said varchar,          -- the same in the words of the output
  node varchar,          -- where it was so
  action varchar,        -- the operation that failed, the fencing action, the agent of a resource, `remote` or `guest`
  reason varchar,
  local double,          -- when it happened, as in snapshot
  zone integer,
  ts double
);
