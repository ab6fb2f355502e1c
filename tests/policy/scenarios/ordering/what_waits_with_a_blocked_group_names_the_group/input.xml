<!-- Nothing of the group can start, so what must run beside it cannot either. -->
<cib validate-with="pacemaker-3.9" admin_epoch="0" epoch="1" num_updates="0" have-quorum="1" dc-uuid="alpha">
  <configuration>
    <crm_config>
      <cluster_property_set id="cib-bootstrap-options">
        <nvpair id="o-stonith_enabled" name="stonith-enabled" value="false"/>
      </cluster_property_set>
    </crm_config>
    <nodes>
      <node id="alpha" uname="alpha"/>
      <node id="beta" uname="beta"/>
    </nodes>
    <resources>
      <primitive id="web" class="ocf" provider="test" type="Agent">
      </primitive>
      <group id="pair">
      <primitive id="one" class="ocf" provider="test" type="Agent">
      </primitive>
      <primitive id="two" class="ocf" provider="test" type="Agent">
      </primitive>
      </group>
      <primitive id="base" class="ocf" provider="test" type="Agent">
        <meta_attributes id="base-m">
          <nvpair id="base-m-0" name="target-role" value="Stopped"/>
        </meta_attributes>
      </primitive>
    </resources>
    <constraints>
      <rsc_colocation id="c" rsc="web" with-rsc="pair" score="INFINITY"/>
      <rsc_order id="o" first="base" then="pair"/>
    </constraints>
  </configuration>
  <status>
    <node_state id="alpha" uname="alpha" in_ccm="true" crmd="online" join="member" expected="member">
      <lrm id="alpha">
        <lrm_resources>
        </lrm_resources>
      </lrm>
    </node_state>
    <node_state id="beta" uname="beta" in_ccm="true" crmd="online" join="member" expected="member">
      <lrm id="beta">
        <lrm_resources>
        </lrm_resources>
      </lrm>
    </node_state>
  </status>
</cib>
