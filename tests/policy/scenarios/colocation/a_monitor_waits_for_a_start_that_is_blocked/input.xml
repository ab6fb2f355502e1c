<!-- The bundle must run beside the clone, which waits for something that nobody may start: neither a start nor the monitor after it is in the transition. -->
<cib validate-with="pacemaker-3.9" admin_epoch="0" epoch="1" num_updates="0" have-quorum="1" dc-uuid="alpha">
  <configuration>
    <crm_config>
      <cluster_property_set id="cib-bootstrap-options">
        <nvpair id="o-stonith_enabled" name="stonith-enabled" value="true"/>
      </cluster_property_set>
    </crm_config>
    <nodes>
      <node id="alpha" uname="alpha"/>
    </nodes>
    <resources>
      <primitive id="fencer" class="stonith" type="fence_test">
      </primitive>
      <group id="low">
      <primitive id="base" class="ocf" provider="test" type="Agent">
        <meta_attributes id="base-m">
          <nvpair id="base-m-0" name="is-managed" value="false"/>
        </meta_attributes>
      </primitive>
      </group>
      <clone id="store">
      <group id="disks">
      <primitive id="disk" class="ocf" provider="test" type="Agent">
      </primitive>
      </group>
      </clone>
      <bundle id="box">
        <docker image="image" replicas="3" promoted-max="1"/>
        <network ip-range-start="192.0.2.10" control-port="3121"/>
      <primitive id="inner" class="ocf" provider="test" type="Agent">
        <operations>
          <op id="inner-monitor-10s" name="monitor" interval="10s" role="Unpromoted"/>
        </operations>
      </primitive>
      </bundle>
    </resources>
    <constraints>
      <rsc_colocation id="c" rsc="box" with-rsc="store" score="INFINITY"/>
      <rsc_order id="o" kind="Mandatory">
        <resource_set id="o-1">
          <resource_ref id="low"/>
          <resource_ref id="store"/>
        </resource_set>
      </rsc_order>
    </constraints>
  </configuration>
  <status>
    <node_state id="alpha" uname="alpha" in_ccm="true" crmd="online" join="member" expected="member">
      <lrm id="alpha">
        <lrm_resources>
        </lrm_resources>
      </lrm>
    </node_state>
  </status>
</cib>
