<!-- The commands of commit 84b558c made these services. -->
<configuration>
  <crm_config/>
  <nodes>
    <node id="1" uname="a"/>
    <node id="2" uname="b"/>
  </nodes>
  <resources>
    <primitive id="power" class="stonith" type="fence_none"/>
    <group id="web">
      <meta_attributes id="web-meta_attributes">
        <nvpair id="web-meta_attributes-resource-stickiness" name="resource-stickiness" value="100"/>
        <nvpair id="web-meta_attributes-failure-policy" name="failure-policy" value="retry"/>
        <nvpair id="web-meta_attributes-migration-threshold" name="migration-threshold" value="2"/>
      </meta_attributes>
      <primitive id="web-address" class="ocf" provider="systole" type="ip">
        <operations>
          <op id="web-address-start" name="start" interval="0s" timeout="20s"/>
          <op id="web-address-stop" name="stop" interval="0s" timeout="20s"/>
          <op id="web-address-monitor" name="monitor" interval="10s" timeout="20s"/>
        </operations>
        <instance_attributes id="web-address-instance_attributes">
          <nvpair id="web-address-instance_attributes-ip" name="ip" value="192.0.2.100"/>
          <nvpair id="web-address-instance_attributes-nic" name="nic" value="eth1"/>
        </instance_attributes>
        <meta_attributes id="web-address-meta_attributes">
          <nvpair id="web-address-meta_attributes-failure-timeout" name="failure-timeout" value="60s"/>
        </meta_attributes>
      </primitive>
      <primitive id="web-nginx" class="systemd" type="nginx">
        <operations>
          <op id="web-nginx-start" name="start" interval="0s" timeout="100s"/>
          <op id="web-nginx-stop" name="stop" interval="0s" timeout="100s"/>
          <op id="web-nginx-monitor" name="monitor" interval="60s" timeout="100s"/>
        </operations>
      </primitive>
      <primitive id="web-check" class="ocf" provider="systole" type="url">
        <operations>
          <op id="web-check-start" name="start" interval="0s" timeout="100s"/>
          <op id="web-check-stop" name="stop" interval="0s" timeout="20s"/>
          <op id="web-check-monitor" name="monitor" interval="5s" timeout="60s"/>
        </operations>
        <instance_attributes id="web-check-instance_attributes">
          <nvpair id="web-check-instance_attributes-url" name="url" value="http://192.0.2.100/"/>
          <nvpair id="web-check-instance_attributes-units" name="units" value="nginx.service"/>
        </instance_attributes>
        <meta_attributes id="web-check-meta_attributes">
          <nvpair id="web-check-meta_attributes-container" name="container" value="web-nginx"/>
        </meta_attributes>
      </primitive>
    </group>
    <group id="proxy">
      <meta_attributes id="proxy-meta_attributes">
        <nvpair id="proxy-meta_attributes-resource-stickiness" name="resource-stickiness" value="100"/>
        <nvpair id="proxy-meta_attributes-failure-policy" name="failure-policy" value="retry"/>
      </meta_attributes>
      <primitive id="proxy-address" class="ocf" provider="systole" type="ip">
        <operations>
          <op id="proxy-address-start" name="start" interval="0s" timeout="20s"/>
          <op id="proxy-address-stop" name="stop" interval="0s" timeout="20s"/>
          <op id="proxy-address-monitor" name="monitor" interval="2s" timeout="20s"/>
        </operations>
        <instance_attributes id="proxy-address-instance_attributes">
          <nvpair id="proxy-address-instance_attributes-arp_count_refresh" name="arp_count_refresh" value="1"/>
          <nvpair id="proxy-address-instance_attributes-cidr_netmask" name="cidr_netmask" value="64"/>
          <nvpair id="proxy-address-instance_attributes-ip" name="ip" value="2001:db8::1"/>
          <nvpair id="proxy-address-instance_attributes-nodad" name="nodad" value="true"/>
          <nvpair id="proxy-address-instance_attributes-run_arping" name="run_arping" value="false"/>
        </instance_attributes>
        <meta_attributes id="proxy-address-meta_attributes">
          <nvpair id="proxy-address-meta_attributes-failure-timeout" name="failure-timeout" value="10s"/>
          <nvpair id="proxy-address-meta_attributes-stateless" name="stateless" value="true"/>
          <nvpair id="proxy-address-meta_attributes-requires" name="requires" value="nothing"/>
          <nvpair id="proxy-address-meta_attributes-multiple-active" name="multiple-active" value="stop_unexpected"/>
          <nvpair id="proxy-address-meta_attributes-resource-stickiness" name="resource-stickiness" value="15000"/>
        </meta_attributes>
      </primitive>
      <primitive id="proxy-haproxy" class="systemd" type="haproxy">
        <operations>
          <op id="proxy-haproxy-start" name="start" interval="0s" timeout="100s"/>
          <op id="proxy-haproxy-stop" name="stop" interval="0s" timeout="100s"/>
          <op id="proxy-haproxy-monitor" name="monitor" interval="60s" timeout="100s"/>
        </operations>
        <meta_attributes id="proxy-haproxy-meta_attributes">
          <nvpair id="proxy-haproxy-meta_attributes-stateless" name="stateless" value="true"/>
          <nvpair id="proxy-haproxy-meta_attributes-requires" name="requires" value="nothing"/>
          <nvpair id="proxy-haproxy-meta_attributes-multiple-active" name="multiple-active" value="stop_unexpected"/>
        </meta_attributes>
      </primitive>
    </group>
    <clone id="proxy-needs">
      <meta_attributes id="proxy-needs-meta_attributes">
        <nvpair id="proxy-needs-meta_attributes-failure-policy" name="failure-policy" value="retry"/>
      </meta_attributes>
      <primitive id="proxy-reach" class="ocf" provider="systole" type="reach">
        <operations>
          <op id="proxy-reach-start" name="start" interval="0s" timeout="20s"/>
          <op id="proxy-reach-stop" name="stop" interval="0s" timeout="20s"/>
          <op id="proxy-reach-monitor" name="monitor" interval="4s" timeout="60s"/>
        </operations>
        <instance_attributes id="proxy-reach-instance_attributes">
          <nvpair id="proxy-reach-instance_attributes-attribute" name="attribute" value="proxy-needs"/>
          <nvpair id="proxy-reach-instance_attributes-hosts" name="hosts" value="192.0.2.1"/>
        </instance_attributes>
        <meta_attributes id="proxy-reach-meta_attributes">
          <nvpair id="proxy-reach-meta_attributes-stateless" name="stateless" value="true"/>
          <nvpair id="proxy-reach-meta_attributes-requires" name="requires" value="nothing"/>
          <nvpair id="proxy-reach-meta_attributes-multiple-active" name="multiple-active" value="stop_unexpected"/>
        </meta_attributes>
      </primitive>
    </clone>
    <group id="files">
      <meta_attributes id="files-meta_attributes">
        <nvpair id="files-meta_attributes-resource-stickiness" name="resource-stickiness" value="100"/>
        <nvpair id="files-meta_attributes-failure-policy" name="failure-policy" value="retry"/>
      </meta_attributes>
      <primitive id="files-mount" class="ocf" provider="systole" type="filesystem">
        <operations>
          <op id="files-mount-start" name="start" interval="0s" timeout="60s"/>
          <op id="files-mount-stop" name="stop" interval="0s" timeout="60s"/>
          <op id="files-mount-monitor" name="monitor" interval="20s" timeout="40s"/>
        </operations>
        <instance_attributes id="files-mount-instance_attributes">
          <nvpair id="files-mount-instance_attributes-device" name="device" value="/dev/sdb"/>
          <nvpair id="files-mount-instance_attributes-directory" name="directory" value="/srv/files"/>
          <nvpair id="files-mount-instance_attributes-fstype" name="fstype" value="xfs"/>
          <nvpair id="files-mount-instance_attributes-options" name="options" value="noatime"/>
        </instance_attributes>
      </primitive>
      <primitive id="files-nfs" class="ocf" provider="systole" type="nfs">
        <operations>
          <op id="files-nfs-start" name="start" interval="0s" timeout="60s"/>
          <op id="files-nfs-stop" name="stop" interval="0s" timeout="60s"/>
          <op id="files-nfs-monitor" name="monitor" interval="10s" timeout="30s"/>
        </operations>
        <instance_attributes id="files-nfs-instance_attributes">
          <nvpair id="files-nfs-instance_attributes-clients" name="clients" value="192.0.2.0/24(ro)"/>
          <nvpair id="files-nfs-instance_attributes-directory" name="directory" value="/srv/files"/>
          <nvpair id="files-nfs-instance_attributes-server_name" name="server_name" value="nfs-cdd9596199cd"/>
        </instance_attributes>
      </primitive>
      <primitive id="files-address" class="ocf" provider="systole" type="ip">
        <operations>
          <op id="files-address-start" name="start" interval="0s" timeout="20s"/>
          <op id="files-address-stop" name="stop" interval="0s" timeout="20s"/>
          <op id="files-address-monitor" name="monitor" interval="10s" timeout="20s"/>
        </operations>
        <instance_attributes id="files-address-instance_attributes">
          <nvpair id="files-address-instance_attributes-ip" name="ip" value="192.0.2.101"/>
        </instance_attributes>
        <meta_attributes id="files-address-meta_attributes">
          <nvpair id="files-address-meta_attributes-failure-timeout" name="failure-timeout" value="60s"/>
        </meta_attributes>
      </primitive>
    </group>
    <group id="www">
      <meta_attributes id="www-meta_attributes">
        <nvpair id="www-meta_attributes-resource-stickiness" name="resource-stickiness" value="100"/>
        <nvpair id="www-meta_attributes-failure-policy" name="failure-policy" value="retry"/>
      </meta_attributes>
      <primitive id="www-address" class="ocf" provider="systole" type="ip">
        <operations>
          <op id="www-address-start" name="start" interval="0s" timeout="20s"/>
          <op id="www-address-stop" name="stop" interval="0s" timeout="20s"/>
          <op id="www-address-monitor" name="monitor" interval="10s" timeout="20s"/>
        </operations>
        <instance_attributes id="www-address-instance_attributes">
          <nvpair id="www-address-instance_attributes-ip" name="ip" value="192.0.2.102"/>
        </instance_attributes>
        <meta_attributes id="www-address-meta_attributes">
          <nvpair id="www-address-meta_attributes-failure-timeout" name="failure-timeout" value="60s"/>
        </meta_attributes>
      </primitive>
      <primitive id="www-address-2" class="ocf" provider="systole" type="ip">
        <operations>
          <op id="www-address-2-start" name="start" interval="0s" timeout="20s"/>
          <op id="www-address-2-stop" name="stop" interval="0s" timeout="20s"/>
          <op id="www-address-2-monitor" name="monitor" interval="10s" timeout="20s"/>
        </operations>
        <instance_attributes id="www-address-2-instance_attributes">
          <nvpair id="www-address-2-instance_attributes-cidr_netmask" name="cidr_netmask" value="24"/>
          <nvpair id="www-address-2-instance_attributes-ip" name="ip" value="10.0.0.254"/>
        </instance_attributes>
        <meta_attributes id="www-address-2-meta_attributes">
          <nvpair id="www-address-2-meta_attributes-failure-timeout" name="failure-timeout" value="60s"/>
        </meta_attributes>
      </primitive>
    </group>
    <clone id="www-directors">
      <meta_attributes id="www-directors-meta_attributes">
        <nvpair id="www-directors-meta_attributes-failure-policy" name="failure-policy" value="retry"/>
      </meta_attributes>
      <primitive id="www-director" class="ocf" provider="systole" type="lvs">
        <operations>
          <op id="www-director-start" name="start" interval="0s" timeout="20s"/>
          <op id="www-director-stop" name="stop" interval="0s" timeout="20s"/>
          <op id="www-director-monitor" name="monitor" interval="10s" timeout="20s"/>
        </operations>
        <instance_attributes id="www-director-instance_attributes">
          <nvpair id="www-director-instance_attributes-check" name="check" value="http"/>
          <nvpair id="www-director-instance_attributes-check_fall" name="check_fall" value="2"/>
          <nvpair id="www-director-instance_attributes-check_host" name="check_host" value="www.example.org"/>
          <nvpair id="www-director-instance_attributes-check_path" name="check_path" value="/up"/>
          <nvpair id="www-director-instance_attributes-method" name="method" value="nat"/>
          <nvpair id="www-director-instance_attributes-real_servers" name="real_servers" value="10.0.0.1 10.0.0.2:8080"/>
          <nvpair id="www-director-instance_attributes-service" name="service" value="192.0.2.102:80"/>
        </instance_attributes>
      </primitive>
    </clone>
    <group id="app">
      <meta_attributes id="app-meta_attributes">
        <nvpair id="app-meta_attributes-resource-stickiness" name="resource-stickiness" value="100"/>
        <nvpair id="app-meta_attributes-failure-policy" name="failure-policy" value="retry"/>
        <nvpair id="app-meta_attributes-target-role" name="target-role" value="Stopped"/>
      </meta_attributes>
      <primitive id="app-app-one" class="systemd" type="app@one">
        <operations>
          <op id="app-app-one-start" name="start" interval="0s" timeout="100s"/>
          <op id="app-app-one-stop" name="stop" interval="0s" timeout="100s"/>
          <op id="app-app-one-monitor" name="monitor" interval="60s" timeout="100s"/>
        </operations>
      </primitive>
      <primitive id="app-Dummy" class="ocf" provider="pacemaker" type="Dummy">
        <operations>
          <op id="app-Dummy-start" name="start" interval="0s" timeout="20s"/>
          <op id="app-Dummy-stop" name="stop" interval="0s" timeout="20s"/>
          <op id="app-Dummy-monitor" name="monitor" interval="10s" timeout="20s"/>
        </operations>
        <instance_attributes id="app-Dummy-instance_attributes">
          <nvpair id="app-Dummy-instance_attributes-passwd" name="passwd" value="hidden"/>
        </instance_attributes>
      </primitive>
    </group>
  </resources>
  <constraints>
    <rsc_location id="proxy-needs-not-isolated" rsc="proxy-address">
      <rule id="proxy-needs-not-isolated-rule" score="10000">
        <expression id="proxy-needs-not-isolated-expression" attribute="proxy-needs" operation="ne" value="isolated"/>
      </rule>
    </rsc_location>
    <rsc_location id="proxy-needs-reachable" rsc="proxy-address">
      <rule id="proxy-needs-reachable-rule" score="10000">
        <expression id="proxy-needs-reachable-expression" attribute="proxy-needs" operation="eq" value="reachable"/>
      </rule>
    </rsc_location>
    <rsc_colocation id="proxy-with-web" rsc="proxy" with-rsc="web" score="-4000"/>
    <rsc_location id="files-prefers" rsc="files" node="b" score="3000"/>
    <rsc_colocation id="www-with-www-directors" rsc="www" with-rsc="www-directors" score="INFINITY"/>
    <rsc_order id="www-after-www-directors" then="www" first="www-directors"/>
    <rsc_colocation id="app-with-files" rsc="app" with-rsc="files" score="INFINITY"/>
    <rsc_order id="app-after-files" then="app" first="files"/>
  </constraints>
</configuration>
