# Alert agents to begin with: copied to where an alert's path names them, and made executable.
install(PROGRAMS alert_file.sh.sample alert_smtp.sh.sample alert_snmp.sh.sample
        DESTINATION share/pacemaker/alerts)
install(FILES SYSTOLE-MIB.txt DESTINATION share/snmp/mibs)
