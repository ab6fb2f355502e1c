<!-- Members of a sequential set start one after another. -->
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
      <primitive id="one" class="ocf" provider="test" type="Agent">
      </primitive>
      <primitive id="two" class="ocf" provider="test" type="Agent">
      </primitive>
      <primitive id="three" class="ocf" provider="test" type="Agent">
      </primitive>
    </resources>
    <constraints>
      <rsc_order id="o"><resource_set id="s" sequential="true"><resource_ref id="one"/><resource_ref id="two"/><resource_ref id="three"/></resource_set></rsc_order>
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
