# Resource agents that are shipped. Those in Pacemaker's folder have the names that configurations give them.
install(PROGRAMS Dummy checkpoint compose mirror-state nfs vm DESTINATION lib/ocf/resource.d/systole)
install(DIRECTORY _compose DESTINATION lib/ocf/resource.d/systole FILES_MATCHING PATTERN "*.py" PATTERN __pycache__ EXCLUDE)
install(PROGRAMS guest_hook.py DESTINATION share/systole RENAME guest-hook)
install(PROGRAMS controld o2cb remote DESTINATION lib/ocf/resource.d/pacemaker)
