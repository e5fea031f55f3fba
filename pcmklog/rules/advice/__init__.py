"""Advice: numbered steps whose commands come from one table and are spelled for the node that runs them.

commands/*.toml   the table: purpose, effect, spellings and source of each command
table.py          loads it, and chooses the spelling for an environment
environment.py    what the bundle says about a node: stack, init system, shell, package manager, releases
arguments.py      the values for the placeholders of a command, checked by type, and the signs in the evidence
guard.py          the effect that a step declares; what can lose data needs a sign of its damage (damages.toml)
risks.py          decides whether the risk that a step declares (risks.toml) is a danger in this cluster
step_guard.py     collects the cautions for the risks of a step
render.py         turns the steps that a rule wrote into the text of a finding
next_step.py      chooses and shortens the step that a summary shows
runbook.py        loads runbooks/*.toml: the recoveries that were played
recovery.py       gives or withholds a runbook, by conditions.py and the state at the end (final_state.py)
interruptions.py  forecasts which running services a runbook moves or restarts
cautions.py       words that forecast and the other side effects of a runbook (cautions.toml)
edit_cautions.py  names the running services that a command interrupts by editing the CIB
resource_cautions.py  words what the start or stop of a particular resource can cost
premises.py       checks what a step assumes against the state at the end
hazard_steps.py   words a hazard (hazards.toml)
plan.py           puts hazards, repairs and runbooks together
"""
