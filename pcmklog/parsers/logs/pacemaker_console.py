"""What Pacemaker's commands write to a terminal, such as `crm_verify --live-check -V`: no stamp, host or program.

   error: unpack_resources:     Resource start-up disabled since no STONITH resources have been defined
(unpack_resources)      error: Resource start-up disabled since no STONITH resources have been defined
"""

from pcmklog.common.lazy_regex import compile_lazily

NAME = "pacemaker-console"
# Many programs write like this: the function has to be one of Pacemaker's.
FUNCTION = (
    rb"(?:unpack|native|crm|pcmk|pe|cib|stonith|tengine|determine)_\w+|update_validation|validate_with\w*"
    rb"|process_pe_message|common_apply_stickiness|custom_action|log_list_item"
)
HEADER = compile_lazily(
    rb"[ \t]*(?P<func>\((?:" + FUNCTION + rb")(?:@[\w.-]+:\d+)?\)[ \t]+)?"
    rb"(?P<sev>emerg|alert|crit|error|warning|notice|info|debug|trace):(?=[ \t])"
    rb"(?(func)|(?=[ \t]+(?:" + FUNCTION + rb"):[ \t]))"
)
STAMP = "none"
PROG = "pacemaker"
ORDER = 84
