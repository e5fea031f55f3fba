"""The time windows that several modules share, in seconds.

A window decides whether two events belong together.  Each meaning has one constant, so that two modules cannot
disagree about the same event.  Choose a window by its meaning and not by its value.  A window that only one subject
needs stays in the module of that subject, under a name that no other module uses.

An event rule refers to a window by its name in lower case, without `_S`: `same_moment` is `SAME_MOMENT_S`.
"""

# Units

MICROSECOND_S = 1e-6
MINUTE_S = 60
HOUR_S = 3600
DAY_S = 86400
WEEK_S = 7 * DAY_S

# Timestamps and clocks

ROUNDING_S = 1.0
"""A timestamp without a fraction can be this much earlier than its event."""

SAME_MOMENT_S = 2.0
"""Two daemons or nodes can date one event this far apart, because of rounding and of what aligned clocks differ by."""

COPY_DELAY_S = 2.0
"""Two logs of one node can date the same message this far apart, because a busy host passes it on to syslog late."""

OUTPUT_DELAY_S = 3.0
"""The output of an agent or unit is logged this close to its result, in either order, because two programs log them."""

TRAILING_LINES_S = 3.0
"""The last lines of a process or node can be dated this long after its end, because they were still in transit."""

OVERTAKING_S = 0.5
"""systemd can report the end of a process this long before the process's last message reaches the log."""

SAME_RESULT_S = 5.0
"""All daemons and nodes report one result within this time, as it passes from the executor to the CIB and the DC."""

CLOCK_NOISE_S = 0.05
"""A smaller difference between two clocks cannot be measured, because messages take about this long to be logged."""

MIN_JUMP_S = 1.0
"""A smaller step of a clock is an ordinary correction by the time daemon."""

ORDER_STEP_S = 0.001
"""An event that has the same timestamp as its cause is moved by this much, so that it is sorted after the cause."""

REPORT_RESOLUTION_S = 0.001
"""The times in a report are rounded to milliseconds."""

ZONE_STEP_S = 900.0
"""Time zones differ by multiples of a quarter of an hour."""

MAX_UTC_OFFSET_S = 15.0 * HOUR_S
"""No time zone is further from UTC, even with daylight saving time."""

MAX_ZONE_DIFFERENCE_S = 26.0 * HOUR_S
"""Time zones reach from UTC-12 to UTC+14."""

DATE_TOLERANCE_S = 2.0 * DAY_S
"""A line can seem this much newer than its file or bundle, because its zone is unknown and its clock may be ahead."""

# Commands and changes

DIRECT_COMMAND_S = 5.0
"""A command that acts directly, such as `kill` or `crm_attribute`, has its effect within this time."""

CIB_COMMAND_S = 20.0
"""A command changes the CIB within this time.  `pcs` takes up to 15 seconds, because it runs several other tools."""

COMMAND_EFFECT_S = 30.0
"""The cluster's first reaction follows a command within this time, which includes the command's own run time."""

SLOW_EFFECT_S = 60.0
"""A command that first has to wait for a stop, a probe or a link's timeout has its effect within this time."""

RECENT_CHANGE_S = 900.0
"""A change, job or login this long before a failure is close enough to be shown together with the failure."""

RECENT_ACTIVITY_S = float(DAY_S)
"""Commands, jobs and edits are searched this far back from a failure, because one piece of work rarely lasts longer."""

MAX_CHANGE_AGE_S = 90.0 * DAY_S
"""A change can lie dormant until the next restart or failover, so changes up to this age are possible causes."""

# The cluster's reactions

REACTION_S = 5.0
"""An idle DC begins to act on a change or a result within this time, because the scheduler runs at once."""

SLOW_REACTION_S = 120.0
"""A busy DC reacts to a failure within this time, because it first waits for the operations that are in progress."""

LOSS_TO_PLAN_S = 60.0
"""The transition that reacts to the loss of a node follows within this time, which allows for the election of a DC."""

DAMPENING_S = 90.0
"""A stop follows the measurement that causes it within this time, because attrd delays the change of an attribute."""

AFTERMATH_S = 300.0
"""For this long after a fault, the cluster may still be fencing nodes and moving resources because of the fault."""

FAILBACK_S = 60.0
"""Resources move back to a node within this time after it has rejoined, because the DC probes the node first."""

NOTABLE_WAIT_S = 15.0
"""A shorter delay of a recovery is within the normal variation, and needs no explanation."""

LEFT_DOWN_S = 30.0
"""A service whose start is not requested within this time was left down, because a move requests the start sooner."""

# Resources and their operations

OPERATION_S = 130.0
"""An ordinary operation has its result within this time, even if it runs into a timeout of two minutes."""

SLOW_OPERATION_S = 900.0
"""A slow operation, such as the start or promotion of a database, has its result within this time."""

MOUNT_S = 15.0
"""The kernel logs a mount within this time after the Filesystem agent has announced it."""

MOVE_S = 120.0
"""A start that follows a stop within this time belongs to the same move or restart."""

GROUP_STOP_S = 10.0
"""Services that go down within this time of each other were stopped together, as the members of a group are."""

USUAL_MONITOR_S = 60.0
"""Most monitors run at least this often, so this interval is assumed if the configuration is unknown."""

MONITOR_DELAY_S = 300.0
"""A monitor detects a fault within this time, which allows for a long interval and for the monitor's timeout."""

FIRST_MONITOR_S = 3.0
"""The first monitor has its result within this time after a start, because it does not wait for its interval."""

DATABASE_MONITOR_S = 120.0
"""The monitor of a replicated database detects a fault sooner, because its interval is usually at most a minute."""

PROBATION_S = 30.0
"""A resource that fails this soon after its start has hardly passed a monitor, so the start did not repair it."""

SLOW_JOB_S = 1.0
"""An operation or a job of systemd that takes less is instantaneous for a reader, and for a log with whole seconds."""

# Membership

MEMBER_LIST_DELAY_S = 2.0
"""A node logs the members and the quorum of a new membership within this time after the membership has formed."""

LOCAL_LOSS_REPORTS_S = 3.0
"""The daemons of one node report the same loss of a peer within this time."""

ORDERLY_LEAVE_S = 5.0
"""The peers drop a node within this time after its shutdown, because they do not have to wait for the token."""

SAME_LOSS_S = 10.0
"""All members report the same change of membership within this time."""

MEMBERSHIP_LINES_S = 30.0
"""The lines of Corosync, CMAN and Pacemaker about one change of membership are at most this far apart."""

LOSS_DETECTION_S = 120.0
"""The peers drop a silent node within this time, which covers a token timeout of 50 seconds and its consensus."""

QUORUM_LOSS_STOPS_S = 15.0
"""A partition that has lost quorum usually stops its resources within this time."""

MIN_ISOLATION_S = 15.0
"""Two nodes that have both run for this long without finding each other probably cannot communicate."""

PEER_DISCOVERY_S = 30.0
"""A Corosync that can reach its peers has joined them within this time.  knet needs some pings to bring a link up."""

QUORUM_WAIT_S = 20.0
"""A starting node normally waits up to this long for quorum, because its peers do not all start at once."""

ELECTION_S = 30.0
"""A starting cluster has a DC within this time, because `dc-deadtime` is 20 seconds by default."""

DC_HANDOVER_S = 5.0
"""Two nodes can both act as the DC for this long, or neither, while an election among running nodes settles."""

JOIN_S = 120.0
"""A starting node is part of a transition within this time, which includes the wait for a DC."""

# Fencing

STONITH_TIMEOUT_S = 60.0
"""A fence device has this long to act by default.  The value is the default of `stonith-timeout`."""

FENCING_RESULT_S = 180.0
"""A fencing operation has its result within this time, which allows for retries and for SBD's wait after the reset."""

NOTIFICATION_S = 2.0
"""The result of a fence device normally reaches the cluster within this time."""

FENCING_RACE_S = 30.0
"""Two nodes can both carry out their requests to fence each other if the requests are at most this far apart."""

LOSS_TO_FENCING_S = 600.0
"""A fencing operation this long after a node has left still belongs to that departure, as its attempts can fail."""

# Boots, startups and shutdowns

SYSLOG_START_S = 5.0
"""The syslog daemon dates earlier messages by its own start, so the first lines of a boot can be this far off."""

SYSLOG_AFTER_COROSYNC_S = 2.0
"""The syslog daemon can start this long after a cluster daemon of the same boot, because nothing orders them."""

EARLY_BOOT_LINES_S = 10.0
"""A log can have other lines of a boot this long before the line that identifies the boot."""

BOOT_S = 120.0
"""An ordinary boot gets from the kernel's first line to the start of its services within this time."""

BOOT_TO_CLUSTER_S = 600.0
"""A start of the cluster software belongs to a boot within this time, as the network or the storage can delay it."""

LONGEST_BOOT_S = 1800.0
"""A boot that waits for several timeouts of systemd can take this long."""

QUICK_REBOOT_S = 30.0
"""A virtual machine can be booting this soon after its reset, even before its loss or its fencing is reported."""

REBOOT_S = 600.0
"""A server that reboots by itself is back within this time, which includes the tests of its firmware."""

LONGEST_REBOOT_S = float(HOUR_S)
"""A node that boots later than this after it went down was left switched off."""

SYSTEMD_START_TIMEOUT_S = 90
"""A unit has this long to start by default.  The value is the default of systemd's `DefaultTimeoutStartSec`."""

LONGEST_STARTUP_S = 900.0
"""A later event is not part of a node's startup, even if the startup never completed."""

SHUTDOWN_S = 180.0
"""A node leaves the cluster within this time after its shutdown began, because it first stops its resources."""

LONGEST_SHUTDOWN_S = 1800.0
"""systemd gives both the stop of Pacemaker and the shutdown of a host 30 minutes, and then forces them."""

HOST_SHUTDOWN_S = 60.0
"""The shutdown of a host and the stop of Pacemaker that it causes begin at most this far apart."""

DYING_S = 5.0
"""After a fatal error, a program can still log its backtrace and its cleanup for this long."""

SURVIVAL_S = 10.0
"""A program that runs on for this long after an error or a stop has survived it."""

# Repeated events

SAME_ATTEMPT_S = 2.0
"""The messages about one failed attempt follow each other within this time, and a retry comes later."""

SAME_INCIDENT_S = 30.0
"""Faults of the same nodes that are at most this far apart belong to one incident."""

BURST_GAP_S = 60.0
"""A longer pause ends a burst, in which one fault is logged again and again."""

EPISODE_GAP_S = 300.0
"""A longer pause ends an episode of repeated failures, because the cluster retries an operation sooner."""

KERNEL_REPEAT_S = 600.0
"""The kernel repeats its report of a lasting fault within this time.  It looks for hung tasks every two minutes."""

RETRY_GAP_S = 900.0
"""A longer pause ends a series of attempts to start or join, which an administrator may repeat manually."""

# Searches in the logs

LATE_LOG_START_S = 300.0
"""A node's log can begin this much later than the others without lacking anything, because an idle node is silent."""

LAST_MOMENTS_S = 10.0
"""The lines from this long before a node's end show what the node was doing when it ended."""

QUIET_MARGIN_S = 10.0
"""A program or unit that is also active this close to an event was not merely responding to the event."""

INCIDENT_MARGIN_S = 15.0
"""Operations and transitions this close to an incident are shown with the incident."""

LEAD_UP_S = 120.0
"""The lines from this long before a failure are searched for its reason, if nothing shows when the failure began."""

BASELINE_S = 600.0
"""The lines from this long before an event show what a node or service usually logs."""

JOB_SEARCH_S = 600.0
"""The other end of an operation or a job is searched for this far outside the period that is shown."""

CONTEXT_BEFORE_S = 300.0
"""A reader is shown, or asked to look at, the log from this long before a finding."""

CONTEXT_AFTER_S = 120.0
"""A reader is shown, or asked to look at, the log until this long after a finding."""

LONGEST_SEARCH_S = float(WEEK_S)
"""The raw logs are searched at most this far back for a single fact, which limits the cost on large bundles."""

WINDOWS: dict[str, float] = {
    name.removesuffix("_S").lower(): seconds for name, seconds in globals().items() if name.endswith("_S")
}
"""The windows by the names that rules use, such as `same_moment`."""
