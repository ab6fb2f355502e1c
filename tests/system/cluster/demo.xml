<configuration>
  <crm_config>
    <cluster_property_set id="cib-bootstrap-options">
      <nvpair id="option-stonith-enabled" name="stonith-enabled" value="true"/>
      <nvpair id="option-no-quorum-policy" name="no-quorum-policy" value="stop"/>
    </cluster_property_set>
  </crm_config>
  <nodes>
    <node id="1" uname="node1"/>
    <node id="2" uname="node2"/>
    <node id="3" uname="node3"/>
  </nodes>
  <resources>
    <primitive id="fencing" class="stonith" type="fence_netns">
      <instance_attributes id="fencing-params">
        <nvpair id="fencing-socket" name="socket" value="/run/power/socket"/>
        <nvpair id="fencing-hosts" name="pcmk_host_list" value="node1 node2 node3"/>
      </instance_attributes>
    </primitive>
    <group id="web">
      <primitive id="web-address" class="ocf" provider="systole" type="ip">
        <instance_attributes id="web-address-params">
          <nvpair id="web-address-ip" name="ip" value="10.99.0.100"/>
          <nvpair id="web-address-mask" name="cidr_netmask" value="24"/>
        </instance_attributes>
        <operations>
          <op id="web-address-monitor" name="monitor" interval="10s" timeout="20s"/>
        </operations>
      </primitive>
      <primitive id="web-server" class="ocf" provider="heartbeat" type="nginx">
        <instance_attributes id="web-server-params">
          <nvpair id="web-server-config" name="configfile" value="/srv/nginx.conf"/>
        </instance_attributes>
        <operations>
          <op id="web-server-monitor" name="monitor" interval="10s" timeout="30s"/>
        </operations>
      </primitive>
    </group>
    <clone id="helpers">
      <primitive id="helper" class="ocf" provider="heartbeat" type="Dummy">
        <operations>
          <op id="helper-monitor" name="monitor" interval="10s" timeout="20s"/>
        </operations>
      </primitive>
    </clone>
    <primitive id="cache" class="ocf" provider="heartbeat" type="Dummy">
      <operations>
        <op id="cache-monitor" name="monitor" interval="10s" timeout="20s"/>
      </operations>
    </primitive>
  </resources>
  <constraints>
    <rsc_location id="web-likes-node2" rsc="web" node="node2" score="100"/>
    <rsc_colocation id="cache-with-web" rsc="cache" with-rsc="web" score="INFINITY"/>
    <rsc_order id="helpers-then-web" first="helpers" then="web" kind="Mandatory"/>
  </constraints>
  <rsc_defaults>
    <meta_attributes id="rsc-defaults">
      <nvpair id="rsc-defaults-stickiness" name="resource-stickiness" value="100"/>
    </meta_attributes>
  </rsc_defaults>
</configuration>
