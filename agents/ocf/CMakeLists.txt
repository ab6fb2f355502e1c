# Resource agents that are shipped. Those in Pacemaker's folder have the names that configurations give them.
install(PROGRAMS Dummy checkpoint compose mirror-state nfs vm DESTINATION lib/ocf/resource.d/systole)
install(PROGRAMS controld o2cb remote DESTINATION lib/ocf/resource.d/pacemaker)
